package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Loops;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.rpc.txn.DamagedTxnException;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.rpc.txn.TxnStatus;
import dev.cairn.rpc.txn.TxnStatusResolver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.pdpb.Region;
import org.jspecify.annotations.Nullable;

/// Finds the outcome of a lock's transaction at its other keys, which can be on other stores. It
/// follows the same protocol as a client, so any number of both may do this at once. Thread-safe.
public final class TxnDecider {
  private static final int RUNNING_MAX = 1024;
  private static final int ATTEMPTS_MAX = 3;

  private final RegionLeaders leaders;
  private final LeaderCache cache;
  private final Loops loops;
  private final RawFormat format;
  private final Map<Check, CompletableFuture<TxnStatus>> running = new ConcurrentHashMap<>();

  private enum Mode {
    DECIDE,
    QUERY,
    OWNER
  }

  /// Requests with equal checks share one.
  private record Check(Mode mode, long startTs, ByteString primary, long now) {}

  /// One request to a Region.
  private interface Attempt<R> {
    R send(Region region) throws IOException;
  }

  public TxnDecider(RegionLeaders leaders, Loops loops, RawFormat format) {
    this.leaders = leaders;
    this.cache = new LeaderCache(leaders);
    this.loops = loops;
    this.format = format;
  }

  /// Decides the transaction if it has expired by `now`. Fails with an [IOException] if a Region
  /// cannot be asked at present.
  CompletableFuture<TxnStatus> decide(LockInfo lock, long now) {
    return start(Mode.DECIDE, lock, now);
  }

  /// The same with [StatusQueries], so it finds only an outcome that cannot change any more.
  CompletableFuture<TxnStatus> query(LockInfo lock) {
    return start(Mode.QUERY, lock, Timestamps.MAX);
  }

  /// Rolls the transaction back unless one of its keys is committed, even if it has all its locks.
  CompletableFuture<TxnStatus> rollBackForOwner(LockInfo lock) {
    return start(Mode.OWNER, lock, Timestamps.MAX);
  }

  /// The Region error for a failed check. Clients back off on it.
  static RegionError retryLater(Context context, LockInfo lock, Throwable failure) {
    return new RegionError.ReadIndexNotReady(
        context.getRegionId(),
        "cannot determine the outcome of transaction %s: %s"
            .formatted(Long.toUnsignedString(lock.getLockVersion()), failure.getMessage()));
  }

  private CompletableFuture<TxnStatus> start(Mode mode, LockInfo lock, long now) {
    if (running.size() >= RUNNING_MAX) {
      return CompletableFuture.failedFuture(new IOException("too many checks are running"));
    }
    var check = new Check(mode, lock.getLockVersion(), lock.getPrimaryLock(), now);
    var status = new CompletableFuture<TxnStatus>();
    var earlier = running.putIfAbsent(check, status);
    if (earlier != null) {
      return earlier;
    }
    loops.spawn(
        "txn-decider",
        () -> {
          try {
            status.complete(resolve(check, lock));
          } catch (IOException | RuntimeException e) {
            status.completeExceptionally(e);
          } finally {
            running.remove(check);
          }
        });
    return status;
  }

  private TxnStatus resolve(Check check, LockInfo lock) throws IOException {
    var rpcs = new StatusRpcs(check.mode() == Mode.QUERY);
    var resolver = new TxnStatusResolver<>(rpcs, 0, check.now());
    var status = resolver.resolve(lock);
    boolean hasOnlyLocks =
        status instanceof TxnStatus.Decided(long commitTs) && commitTs != 0 && !rpcs.hasSeenCommit;
    return check.mode() == Mode.OWNER && hasOnlyLocks ? resolver.resolveAtPrimary(lock) : status;
  }

  private final class StatusRpcs implements TxnStatusResolver.Rpcs<IOException> {
    private final boolean isQuery;
    private boolean hasSeenCommit;

    StatusRpcs(boolean isQuery) {
      this.isQuery = isQuery;
    }

    /// A query cannot have the store verify the primary key, so it follows the lock that it finds.
    @Override
    public CheckTxnStatusResponse checkPrimary(CheckTxnStatusRequest.Builder request)
        throws IOException {
      var response = checkAt(request);
      if (isSecondary(response)) {
        response = checkAt(request.setPrimaryKey(response.getLockInfo().getPrimaryLock()));
      }
      if (isSecondary(response)) {
        throw new IOException("its locks name different primary keys");
      }
      hasSeenCommit |= response.getCommitVersion() != 0;
      return response;
    }

    private static boolean isSecondary(CheckTxnStatusResponse response) {
      return !response.getLockInfo().getKey().equals(response.getLockInfo().getPrimaryLock());
    }

    private CheckTxnStatusResponse checkAt(CheckTxnStatusRequest.Builder request)
        throws IOException {
      var key = request.getPrimaryKey();
      return send(
          key,
          region -> {
            var check = request.setContext(context(region, key)).setVerifyIsPrimary(true).build();
            return leaders.send(isQuery ? StatusQueries.of(check) : check);
          },
          response -> response.hasRegionError() ? response.getRegionError() : null);
    }

    @Override
    public void checkSecondaries(
        List<ByteString> keys, TxnStatusResolver.SecondaryCheck<IOException> check)
        throws IOException {
      var remaining = new LinkedHashSet<>(keys);
      var group = new ArrayList<ByteString>();
      while (!remaining.isEmpty() && !check.isConclusive()) {
        var first = remaining.getFirst();
        var response =
            send(
                first,
                region -> {
                  group.clear();
                  remaining.stream()
                      .filter(key ->
                          key.equals(first)
                              || LeaderCache.contains(region, TxnProtoConverter.toStored(key)))
                      .forEach(group::add);
                  var request = check.request(group).setContext(context(region, first)).build();
                  return leaders.send(isQuery ? StatusQueries.of(request) : request);
                },
                answer -> answer.hasRegionError() ? answer.getRegionError() : null);
        hasSeenCommit |= response.getCommitTs() != 0;
        check.add(group, response);
        group.forEach(remaining::remove);
      }
    }

    /// Tries again at once if the route may have been outdated.
    private <R> R send(ByteString key, Attempt<R> attempt, Function<R, @Nullable Error> errorOf)
        throws IOException {
      for (int attempts = 1; ; attempts++) {
        var region = cache.locate(TxnProtoConverter.toStored(key));
        R response;
        try {
          response = attempt.send(region);
        } catch (IOException e) {
          cache.onError(region, Error.getDefaultInstance());
          throw e;
        }
        var error = errorOf.apply(response);
        if (error == null) {
          return response;
        }
        cache.onError(region, error);
        if (attempts == ATTEMPTS_MAX || error.hasReadIndexNotReady() || error.hasServerIsBusy()) {
          throw new IOException(error.getMessage());
        }
      }
    }

    @Override
    public IOException refusal(LockInfo lock, KeyError error) {
      return error.getCairnIsDamaged()
          ? new DamagedTxnException(error)
          : new IOException(error.toString().strip());
    }

    /// API V2 stores accept TiDB's keys only in V1 requests.
    private Context context(Region region, ByteString key) {
      boolean isV2 = format == RawFormat.V2 && !key.isEmpty() && key.byteAt(0) == 'x';
      return Context.newBuilder()
          .setRegionId(region.getRegion().getId())
          .setRegionEpoch(region.getRegion().getRegionEpoch())
          .setPeer(region.getLeader())
          .setApiVersion(isV2 ? APIVersion.V2 : APIVersion.V1)
          .setRequestSource(RequestSources.VERIFIED)
          .build();
    }
  }
}
