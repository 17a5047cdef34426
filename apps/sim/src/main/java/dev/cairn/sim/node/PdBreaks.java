package dev.cairn.sim.node;

import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.history.BreakGateway.Stage;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.feature.history.BreakStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.raft.LeaderTerm;
import dev.cairn.pd.service.tso.TsoAllocator;
import java.util.List;

/// A PD leader's production record of breaks in history, for one term.
///
/// Used on the leader's serving loop only.
public final class PdBreaks {
  private final SimulatedCluster cluster;
  private final LeaderTerm term;
  private final BreakStore store;

  PdBreaks(SimulatedCluster cluster, LeaderTerm term, Clock clock, TsoAllocator oracle) {
    this.cluster = cluster;
    this.term = term;
    if (cluster.mutant() == Mutant.BREAKS_FORGOTTEN) {
      var batch = new MetaBatch();
      term.range(MetaKeys.BREAKS, Integer.MAX_VALUE).forEach(entry -> batch.delete(entry.key()));
      term.apply(batch);
    }
    this.store = new BreakStore(term, clock, () -> oracle.next(1));
  }

  Stage report(HistoryBreak change, Stage stage) {
    store.report(change, stage);
    requireLease();
    return stage;
  }

  List<HistoryBreak> after(long timestamp) {
    var listed = store.after(timestamp);
    requireLease();
    return listed;
  }

  /// The breaks that have not ended.
  public List<HistoryBreak> open() {
    return after(Timestamps.MAX);
  }

  void tick(long logCheckpoint) {
    var open = store.after(Timestamps.MAX);
    store.tick(cluster.gcSafePoint(), logCheckpoint);
    if (cluster.mutant() == Mutant.ABANDONED_BREAK_DROPPED) {
      open.stream()
          .filter(one -> !store.after(Timestamps.MAX).contains(one))
          .forEach(one -> store.report(one, Stage.CANCELLED));
    }
  }

  private void requireLease() {
    if (!term.hasLease()) {
      throw new CairnException(ErrorCode.PD_NOT_LEADING, "not leader");
    }
  }
}
