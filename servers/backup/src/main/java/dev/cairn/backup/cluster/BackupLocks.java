package dev.cairn.backup.cluster;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Env;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.RemoteTxnCluster;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.txn.ReadLockResolver;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.rpc.txn.DamagedTxnException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import kvproto.kvrpcpb.LockInfo;

/// Finds out whether the transactions that block a backup belong to it. The stores then read past
/// their locks, so the backup need not wait for a large transaction to end. For one thread.
final class BackupLocks implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// Bounds the size of a request. A transaction that is forgotten is only looked up again.
  private static final int TRANSACTIONS_MAX = 65_536;

  private final RemoteTxnCluster remote;
  private final ReadLockResolver apiV1;
  private final ReadLockResolver apiV2;
  private final long backupTs;
  private final Set<Long> invisible = new HashSet<>();
  private final Map<Long, Long> committed = new HashMap<>();

  BackupLocks(ClusterConnection cluster, Env env, long backupTs) {
    this.remote = new RemoteTxnCluster(cluster);
    this.apiV1 = new ReadLockResolver(remote, KeyCodec.TXN, env.clock(), env.random());
    this.apiV2 = new ReadLockResolver(remote, KeyCodec.txn(0), env.clock(), env.random());
    this.backupTs = backupTs;
  }

  /// Records the outcome of the lock's transaction, or tells `state` why it is not known yet.
  void resolve(LockInfo lock, BackupState state) {
    var primary = lock.getPrimaryLock();
    boolean inKeyspace =
        state.format() == RawFormat.V2 && !primary.isEmpty() && primary.byteAt(0) == 'x';
    var locked =
        "key %s is locked by the transaction with start ts %s"
            .formatted(
                Key.of(lock.getKey().toByteArray()), Long.toUnsignedString(lock.getLockVersion()));
    OptionalLong commitTs;
    try {
      commitTs = (inKeyspace ? apiV2 : apiV1).resolve(lock, backupTs, TIMEOUT);
    } catch (CairnException e) {
      if (!(e.getCause() instanceof DamagedTxnException)) {
        state.retryBecause(locked + ": " + e.getMessage());
        return;
      }
      state.addUnresolvableKey(StoredKeys.of(lock.getKey().toByteArray()));
      commitTs = OptionalLong.of(0);
    }
    if (commitTs.isEmpty()) {
      state.retryBecause(locked + ", which is still running");
      return;
    }
    if (invisible.size() + committed.size() >= TRANSACTIONS_MAX) {
      invisible.clear();
      committed.clear();
    }
    if (commitTs.getAsLong() == 0) {
      invisible.add(lock.getLockVersion());
    } else {
      committed.put(lock.getLockVersion(), commitTs.getAsLong());
    }
    state.markProgress();
  }

  /// The start ts of transactions that commit after the backup ts or never.
  Set<Long> invisible() {
    return Set.copyOf(invisible);
  }

  /// The commit ts, by start ts, of transactions that belong to the backup.
  Map<Long, Long> committed() {
    return Map.copyOf(committed);
  }

  @Override
  public void close() {
    remote.close();
  }
}
