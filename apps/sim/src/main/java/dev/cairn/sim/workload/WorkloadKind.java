package dev.cairn.sim.workload;

import java.util.Locale;

/// The family of workloads that a run uses.
public enum WorkloadKind {
  /// Raw KV, TSO and etcd requests.
  RAW,
  /// Transactions.
  TXN,
  /// Transactions and raw writes during a log backup, which is restored at the end.
  BACKUP,
  /// Sagas and TCC transactions whose coordinators crash and pause.
  SAGA,
  /// Transactions, and watches whose changes are replayed.
  FEED,
  /// A counter under a lock whose holders stall.
  LOCK,
  /// Counters whose `add` calls are retried and repeated.
  FUNCTION,
  /// Serializable transactions with gets, locks and scans.
  SERIALIZABLE,
  /// Transfers, and an administrator who aborts random ones.
  ABORT;

  /// The value of `--workload`, such as `txn`.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
