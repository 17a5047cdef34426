package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.txn.TxnCluster.Reply;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.rpc.txn.LockInfos;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CheckTxnStatusResponse;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CleanupResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import org.jspecify.annotations.Nullable;

/// Reads as TiKV's clients do that know nothing of async commit. Used by one fiber.
///
/// | like | asks the primary key with | then resolves |
/// |---|---|---|
/// | client-rust up to 0.3 | Cleanup without `current_ts`, once the lock that it met has expired | the lock's Region |
/// | client-java | CheckTxnStatus, and takes any TTL for a running transaction | the lock's key |
final class OlderReader {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration BACKOFF = Duration.ofMillis(200);
  private static final int ATTEMPTS_MAX = 30;

  private final Workload.Client client;
  private final SimTxnCluster cluster;

  OlderReader(Workload.Client client) {
    this.client = client;
    this.cluster = new SimTxnCluster(client, false);
  }

  /// The numbers at those of `keys` that exist now, or empty if the read failed.
  Optional<Map<String, Long>> read(List<String> keys) {
    var readTs = cluster.timestamp();
    if (readTs.isEmpty()) {
      return Optional.empty();
    }
    boolean usesCleanup = client.random().nextBoolean(0.5);
    var values = new TreeMap<String, Long>();
    for (var key : keys) {
      var response = get(SimTxnClient.bytes(key), readTs.getAsLong(), usesCleanup);
      if (response == null) {
        return Optional.empty();
      }
      if (!response.getNotFound()) {
        values.put(key, Long.valueOf(response.getValue().toStringUtf8()));
      }
    }
    return Optional.of(values);
  }

  private @Nullable GetResponse get(ByteString key, long readTs, boolean usesCleanup) {
    var request = GetRequest.newBuilder().setKey(key).setVersion(readTs);
    for (int i = 0; i < ATTEMPTS_MAX && !client.control().isStopped(); i++) {
      GetResponse response = call(key, context -> request.setContext(context).build());
      if (response != null && !response.hasRegionError()) {
        if (!response.getError().hasLocked()) {
          return response.hasError() ? null : response;
        }
        var lock = response.getError().getLocked();
        cluster.timestamp().ifPresent(now -> resolve(lock, readTs, now, usesCleanup));
      }
      cluster.pause(BACKOFF);
    }
    return null;
  }

  private void resolve(LockInfo lock, long readTs, long now, boolean usesCleanup) {
    var commitTs = usesCleanup ? cleanUp(lock, now) : checkStatus(lock, readTs, now);
    if (commitTs.isPresent()) {
      var request =
          ResolveLockRequest.newBuilder()
              .setStartVersion(lock.getLockVersion())
              .setCommitVersion(commitTs.getAsLong())
              .addAllKeys(usesCleanup ? List.of() : List.of(lock.getKey()));
      ResolveLockResponse _ = call(lock.getKey(), context -> request.setContext(context).build());
    }
  }

  private OptionalLong cleanUp(LockInfo lock, long now) {
    // It asks right at the expiry, or the bank's scans would usually resolve the lock first.
    long expiry = Timestamps.physicalMillis(lock.getLockVersion()) + lock.getLockTtl();
    long remaining = expiry - Timestamps.physicalMillis(now);
    if (remaining > BACKOFF.toMillis() * 2) {
      return OptionalLong.empty();
    }
    cluster.pause(Duration.ofMillis(Math.max(0, remaining)));
    var request =
        CleanupRequest.newBuilder()
            .setKey(lock.getPrimaryLock())
            .setStartVersion(lock.getLockVersion());
    CleanupResponse response =
        call(lock.getPrimaryLock(), context -> request.setContext(context).build());
    return response == null || response.hasRegionError() || response.hasError()
        ? OptionalLong.empty()
        : OptionalLong.of(response.getCommitVersion());
  }

  private OptionalLong checkStatus(LockInfo lock, long readTs, long now) {
    var request =
        CheckTxnStatusRequest.newBuilder()
            .setPrimaryKey(lock.getPrimaryLock())
            .setLockTs(lock.getLockVersion())
            .setCallerStartTs(readTs)
            .setCurrentTs(now)
            .setRollbackIfNotExist(LockInfos.hasExpired(lock, now));
    CheckTxnStatusResponse response =
        call(lock.getPrimaryLock(), context -> request.setContext(context).build());
    return response == null
            || response.hasRegionError()
            || response.hasError()
            || response.getLockTtl() != 0
        ? OptionalLong.empty()
        : OptionalLong.of(response.getCommitVersion());
  }

  /// Makes one attempt at the leader of the key's Region.
  @SuppressWarnings("TypeParameterUnusedInFormals") // each request has one type of response
  private <R> @Nullable R call(ByteString key, Function<Context, Object> request) {
    var led = cluster.region(TxnProtoConverter.toStored(key)).orElse(null);
    if (led == null) {
      return null;
    }
    var context = SimTxnCluster.leaderContext(led);
    Reply<R> reply = cluster.call(led.leader(), request.apply(context), TIMEOUT);
    return reply instanceof Reply.Response<R>(var response) ? response : null;
  }
}
