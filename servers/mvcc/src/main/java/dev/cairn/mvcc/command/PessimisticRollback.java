package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import java.util.Collection;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PessimisticRollbackResponse;

/// Releases pessimistic locks, unless they were reacquired with a higher for_update_ts. They cover
/// no data, so no rollback record is written.
public final class PessimisticRollback implements Command<PessimisticRollbackResponse> {
  private final PessimisticRollbackRequest request;
  private final Collection<Key> keys;

  /// For a request that lists its keys.
  public PessimisticRollback(PessimisticRollbackRequest request) {
    this(request, TxnProtoConverter.toStored(request.getKeysList()));
  }

  /// For a request without keys; `keys` come from a lock scan.
  public PessimisticRollback(PessimisticRollbackRequest request, Collection<Key> keys) {
    this.request = request;
    this.keys = keys;
  }

  /// Whether the request applies to this lock, ignoring the key.
  public static boolean matches(PessimisticRollbackRequest request, Lock lock) {
    return lock.isPessimistic()
        && lock.startTs() == request.getStartVersion()
        && !Timestamps.isAfter(lock.forUpdateTs(), request.getForUpdateTs())
        && (!request.hasCairnPrimary()
            || lock.primary().equals(Key.of(request.getCairnPrimary().toByteArray())));
  }

  /// A caller that has gone would otherwise get the lock, and keep it until it expires.
  @Override
  public long cancelsWaitsOf() {
    return request.getStartVersion();
  }

  @Override
  public Collection<Key> keys() {
    return keys;
  }

  @Override
  public PessimisticRollbackResponse run(MvccTxn txn) {
    for (Key key : keys) {
      var lock = txn.lock(key, request.getStartVersion());
      if (lock != null && matches(request, lock)) {
        txn.removeLock(key, lock.startTs());
      }
    }
    return PessimisticRollbackResponse.getDefaultInstance();
  }

  @Override
  public PessimisticRollbackResponse errorResponse(KeyError error) {
    return PessimisticRollbackResponse.newBuilder().addErrors(error).build();
  }
}
