package dev.cairn.sim.fault;

import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What fault injectors share: the cluster, a random source, target selection and tracing.
record Scene(SimulatedCluster cluster, Chance chance) {
  private static final long SHORT_NANOS = 10_000_000;
  private static final long LONG_NANOS = 12_000_000_000L;

  /// A random store that is running and not shutting down, or null.
  @Nullable StoreNode runningStore() {
    var running = cluster.stores().stream().filter(StoreNode::isSteady).toList();
    return running.isEmpty() ? null : chance.pick(running);
  }

  StoreNode anyStore() {
    return chance.pick(cluster.stores());
  }

  PdNode anyPd() {
    var members = cluster.pd().members();
    return members.size() == 1 ? members.getFirst() : chance.pick(members);
  }

  void began(String where, FaultKind kind, String detail) {
    cluster.trace().event(where, Kind.FAULT, 0, 0, kind.label() + detail);
  }

  void ended(String where, FaultKind kind) {
    cluster.trace().event(where, Kind.HEAL, 0, 0, kind.label());
  }

  /// Runs `heal` after a random delay.
  void later(String where, FaultKind kind, Runnable heal) {
    after(
        chance.skewed(SHORT_NANOS, LONG_NANOS),
        () -> {
          heal.run();
          ended(where, kind);
        });
  }

  void after(long nanos, Runnable action) {
    cluster.world().after(nanos, action);
  }

  List<StoreNode> stores() {
    return cluster.stores();
  }
}
