package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.Timestamps;
import java.util.List;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;

/// Extends the TTL of a transaction's primary lock to at least the requested value.
public final class TxnHeartBeat implements Command<TxnHeartBeatResponse> {
  private final TxnHeartBeatRequest request;
  private final Key primary;

  public TxnHeartBeat(TxnHeartBeatRequest request) {
    this.request = request;
    this.primary = Wire.stored(request.getPrimaryLock());
  }

  @Override
  public List<Key> keys() {
    return List.of(primary);
  }

  @Override
  public TxnHeartBeatResponse run(Workspace work) {
    var lock = work.lock(primary);
    if (lock == null || lock.startTs() != request.getStartVersion()) {
      return refused(KeyErrors.txnNotFound(primary, request.getStartVersion()));
    }
    long ttl = Math.max(lock.ttlMillis(), request.getAdviseLockTtl());
    // Only a pipelined transaction advances min_commit_ts by heartbeat.
    boolean isInParts = lock.generation() != 0 && !lock.isAsyncCommit();
    long bound =
        isInParts
            ? Timestamps.later(lock.minCommitTs(), request.getMinCommitTs())
            : lock.minCommitTs();
    if (ttl != lock.ttlMillis() || bound != lock.minCommitTs()) {
      work.putLock(primary, lock.toBuilder().ttlMillis(ttl).minCommitTs(bound).build());
    }
    return TxnHeartBeatResponse.newBuilder().setLockTtl(ttl).build();
  }

  @Override
  public TxnHeartBeatResponse refused(KeyError error) {
    return TxnHeartBeatResponse.newBuilder().setError(error).build();
  }
}
