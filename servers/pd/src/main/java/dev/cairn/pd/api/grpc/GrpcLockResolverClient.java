package dev.cairn.pd.api.grpc;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.metapb.RegionCodec;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.service.locks.LockResolverClient;
import dev.cairn.rpc.channel.ChannelPool;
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
final class GrpcLockResolverClient implements LockResolverClient {
  private static final long TIMEOUT_SECONDS = 5;

  /// One request may resolve millions of locks. A repetition would only run beside it.
  private static final long RESOLVE_TIMEOUT_SECONDS = 120;

  private final ChannelPool channels;
  private final PlacementDriver driver;

  /// `driver` locates the Region leaders.
  GrpcLockResolverClient(ChannelPool channels, PlacementDriver driver) {
    this.channels = channels;
    this.driver = driver;
  }

  @Override
  public RegionLocation locate(Key stored) throws IOException {
    var info = driver.regionOf(stored);
    var leader = info == null ? null : driver.withCurrentLiveness(info).leader();
    var store = leader == null ? null : driver.store(leader.store());
    if (info == null || store == null) {
      throw new IOException("no known leader for the Region of key " + stored);
    }
    return new RegionLocation(info, store.meta().address());
  }

  @Override
  public ScanLockResponse scanLock(RegionLocation location, ScanLockRequest request)
      throws IOException {
    if (format(location) == RawFormat.V1TTL) {
      // The store is raw-only, so it has no locks.
      return ScanLockResponse.getDefaultInstance();
    }
    var sent = request.toBuilder().setContext(context(location, version(location))).build();
    var response = call(location, stub -> stub.kvScanLock(sent));
    check(location, response.hasRegionError(), response.getRegionError());
    return response;
  }

  @Override
  public CheckTxnStatusResponse check(RegionLocation location, CheckTxnStatusRequest request)
      throws IOException {
    var sent =
        request.toBuilder()
            .setContext(context(location, versionOf(location, request.getPrimaryKey())))
            .build();
    var response = call(location, stub -> stub.kvCheckTxnStatus(sent));
    check(location, response.hasRegionError(), response.getRegionError());
    return response;
  }

  @Override
  public CheckSecondaryLocksResponse check(
      RegionLocation location, CheckSecondaryLocksRequest request) throws IOException {
    var sent =
        request.toBuilder()
            .setContext(context(location, versionOf(location, request.getKeys(0))))
            .build();
    var response = call(location, stub -> stub.kvCheckSecondaryLocks(sent));
    check(location, response.hasRegionError(), response.getRegionError());
    return response;
  }

  @Override
  public ResolveLockResponse resolveLock(RegionLocation location, ResolveLockRequest request)
      throws IOException {
    var sent = request.toBuilder().mergeContext(context(location, version(location))).build();
    var response =
        call(
            location,
            stub ->
                stub.withDeadlineAfter(RESOLVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .kvResolveLock(sent));
    check(location, response.hasRegionError(), response.getRegionError());
    return response;
  }

  /// API V2 stores accept TiDB's keys only in V1 requests, and all other keys only in V2 requests.
  private APIVersion versionOf(RegionLocation location, ByteString key) throws IOException {
    boolean isTidbKey = !key.isEmpty() && (key.byteAt(0) == 'm' || key.byteAt(0) == 't');
    return isTidbKey ? APIVersion.V1 : version(location);
  }

  private APIVersion version(RegionLocation location) throws IOException {
    return format(location) == RawFormat.V2 ? APIVersion.V2 : APIVersion.V1;
  }

  /// The format of the leader's store, from its heartbeats.
  private RawFormat format(RegionLocation location) throws IOException {
    var leader = location.region().leader();
    var format = leader == null ? null : driver.reportedFormat(leader.store());
    if (format == null) {
      throw new IOException(
          "store " + location.address() + " has not reported its API version yet");
    }
    return format;
  }

  private static Context context(RegionLocation location, APIVersion apiVersion) {
    var region = location.region().region();
    var context =
        Context.newBuilder()
            .setRegionId(region.id())
            .setRegionEpoch(RegionCodec.toProto(region.epoch()))
            .setApiVersion(apiVersion);
    var leader = location.region().leader();
    if (leader != null) {
      context.setPeer(RegionCodec.toProto(leader));
    }
    return context.build();
  }

  private <T> T call(RegionLocation location, Function<TikvBlockingStub, T> call)
      throws IOException {
    try {
      return call.apply(
          TikvGrpc.newBlockingStub(channels.channel(location.address()))
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (StatusRuntimeException e) {
      throw new IOException(location.address() + ": RPC failed: " + e.getMessage(), e);
    } catch (CairnException | IllegalStateException e) {
      // The store's address may be malformed, or PD may be shutting down.
      throw new IOException(
          "cannot connect to store " + location.address() + ": " + e.getMessage(), e);
    }
  }

  private static void check(RegionLocation location, boolean hasRegionError, Error error)
      throws IOException {
    if (hasRegionError) {
      throw new IOException(
          "region %d on %s: %s"
              .formatted(location.region().id(), location.address(), error.getMessage()));
    }
  }
}
