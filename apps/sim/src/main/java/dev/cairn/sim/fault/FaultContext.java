package dev.cairn.sim.fault;

import dev.cairn.sim.node.PdNode;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What fault injectors share: the cluster, a random source, target selection and tracing.
record FaultContext(SimulatedCluster cluster, SeededRandom random) {
  private static final long SHORT_NANOS = 10_000_000;
  private static final long LONG_NANOS = 12_000_000_000L;

  /// A random store that is running and not shutting down, or null.
  @Nullable StoreNode randomRunningStore() {
    var running = cluster.stores().stream().filter(StoreNode::isRunningAndNotStopping).toList();
    return running.isEmpty() ? null : random.pick(running);
  }

  StoreNode randomStore() {
    return random.pick(cluster.stores());
  }

  PdNode randomPd() {
    var members = cluster.pd().members();
    return members.size() == 1 ? members.getFirst() : random.pick(members);
  }

  void traceFault(String node, FaultKind kind, String detail) {
    cluster.trace().event(node, Kind.FAULT, 0, 0, kind.label() + detail);
  }

  void traceHeal(String node, FaultKind kind) {
    cluster.trace().event(node, Kind.HEAL, 0, 0, kind.label());
  }

  /// Runs `heal` after a random delay.
  void scheduleHeal(String node, FaultKind kind, Runnable heal) {
    after(
        random.logUniform(SHORT_NANOS, LONG_NANOS),
        () -> {
          heal.run();
          traceHeal(node, kind);
        });
  }

  void after(long nanos, Runnable action) {
    cluster.world().after(nanos, action);
  }

  List<StoreNode> stores() {
    return cluster.stores();
  }
}
