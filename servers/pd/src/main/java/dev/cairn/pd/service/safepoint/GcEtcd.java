package dev.cairn.pd.service.safepoint;

import java.io.IOException;
import java.util.List;

/// The GC state that clients exchange with PD through etcd keys. Calls block, and throw
/// [IOException] if etcd does not serve them.
public interface GcEtcd {
  /// Durably raises the txn safe point that older Go clients read to at least `timestamp`.
  void publishTxnSafePoint(GcScope scope, long timestamp) throws IOException;

  /// The start of the oldest running transaction of each TiDB server, as a barrier.
  List<GcBarrier> minStartTimestamps(GcScope scope) throws IOException;
}
