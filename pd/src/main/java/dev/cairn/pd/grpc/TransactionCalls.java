package dev.cairn.pd.grpc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.pd.cluster.MetapbCodec;
import dev.cairn.pd.collection.Leaders;
import dev.cairn.pd.driver.Driver;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanLockResponse;
import kvproto.tikvpb.TikvGrpc;
import kvproto.tikvpb.TikvGrpc.TikvBlockingStub;

/// Sends the lock resolution RPCs of GC to Region leaders. Thread-safe.
final class TransactionCalls implements Leaders {
  private static final long TIMEOUT_SECONDS = 5;

  private final ChannelPool channels;
  private final Driver driver;

  /// The cluster's API version: the one that its stores last accepted.
  private volatile APIVersion version = APIVersion.V1;

  /// `driver` locates the Region leaders.
  TransactionCalls(ChannelPool channels, Driver driver) {
    this.channels = channels;
    this.driver = driver;
  }

  @Override
  public Place find(Key stored) throws IOException {
    var info = driver.regionOf(stored);
    var leader = info == null ? null : driver.asIsNow(info).leader();
    var store = leader == null ? null : driver.store(leader.store());
    if (info == null || store == null) {
      throw new IOException("no known leader for the Region of key " + stored);
    }
    return new Place(info, store.meta().address());
  }

  @Override
  public ScanLockResponse scan(Place place, ScanLockRequest request) throws IOException {
    var first = scan(place, request, version);
    if (!isOfOtherVersion(first)) {
      return first;
    }
    var other = version == APIVersion.V1 ? APIVersion.V2 : APIVersion.V1;
    var second = scan(place, request, other);
    if (isOfOtherVersion(second)) {
      // The store is raw-only with TTL, so it has no locks.
      return ScanLockResponse.getDefaultInstance();
    }
    version = other;
    return second;
  }

  private ScanLockResponse scan(Place place, ScanLockRequest request, APIVersion asked)
      throws IOException {
    var sent = request.toBuilder().setContext(context(place, asked)).build();
    var answer = call(place, stub -> stub.kvScanLock(sent));
    check(place, answer.hasRegionError(), answer.getRegionError());
    return answer;
  }

  /// A store reveals its API version only by rejecting requests. These texts must match the
  /// store's.
  private static boolean isOfOtherVersion(ScanLockResponse answer) {
    var refusal = answer.getError().getAbort();
    return refusal.startsWith("Api version in request does not match")
        || refusal.contains("to a store of API V2 takes keys of");
  }

  @Override
  public CheckTxnStatusResponse check(Place place, CheckTxnStatusRequest request)
      throws IOException {
    var sent =
        request.toBuilder().setContext(context(place, versionOf(request.getPrimaryKey()))).build();
    var answer = call(place, stub -> stub.kvCheckTxnStatus(sent));
    check(place, answer.hasRegionError(), answer.getRegionError());
    return answer;
  }

  @Override
  public CheckSecondaryLocksResponse check(Place place, CheckSecondaryLocksRequest request)
      throws IOException {
    var sent =
        request.toBuilder().setContext(context(place, versionOf(request.getKeys(0)))).build();
    var answer = call(place, stub -> stub.kvCheckSecondaryLocks(sent));
    check(place, answer.hasRegionError(), answer.getRegionError());
    return answer;
  }

  @Override
  public ResolveLockResponse resolve(Place place, ResolveLockRequest request) throws IOException {
    var sent = request.toBuilder().setContext(context(place, version)).build();
    var answer = call(place, stub -> stub.kvResolveLock(sent));
    check(place, answer.hasRegionError(), answer.getRegionError());
    return answer;
  }

  /// API V2 stores accept TiDB's keys only in V1 requests, and all other keys only in V2 requests.
  private APIVersion versionOf(ByteString key) {
    boolean isTidbs = !key.isEmpty() && (key.byteAt(0) == 'm' || key.byteAt(0) == 't');
    return isTidbs ? APIVersion.V1 : version;
  }

  private static Context context(Place place, APIVersion asked) {
    var region = place.region().region();
    var context =
        Context.newBuilder()
            .setRegionId(region.id())
            .setRegionEpoch(MetapbCodec.toProto(region.epoch()))
            .setApiVersion(asked);
    var leader = place.region().leader();
    if (leader != null) {
      context.setPeer(MetapbCodec.toProto(leader));
    }
    return context.build();
  }

  private <T> T call(Place place, Function<TikvBlockingStub, T> call) throws IOException {
    try {
      return call.apply(
          TikvGrpc.newBlockingStub(channels.channel(place.address()))
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (StatusRuntimeException e) {
      throw new IOException(place.address() + ": RPC failed: " + e.getMessage(), e);
    } catch (IllegalArgumentException | IllegalStateException e) {
      // The store's address may be malformed, or PD may be shutting down.
      throw new IOException(
          "cannot connect to store " + place.address() + ": " + e.getMessage(), e);
    }
  }

  private static void check(Place place, boolean isRefused, Error error) throws IOException {
    if (isRefused) {
      throw new IOException(
          "region %d on %s: %s"
              .formatted(place.region().id(), place.address(), error.getMessage()));
    }
  }
}
