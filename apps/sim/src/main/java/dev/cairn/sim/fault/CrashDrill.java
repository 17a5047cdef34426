package dev.cairn.sim.fault;

import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.Arrays;
import java.util.stream.Collectors;

/// Starts one Region change on a healthy cluster and crashes a store during it. The seed selects
/// the store and the step, so consecutive seeds cover every step of every store. A step is one
/// yield point: an access to the disk, the engine or another external resource.
///
/// Used on the simulation thread only.
public final class CrashDrill {
  /// Enough steps to cover the longest change, including client activity.
  public static final int STEPS = 500;

  private static final long POLL_NANOS = 20_000_000;

  private final FaultContext context;
  private final ClusterFaults clusterFaults;
  private final CrashPoint change;
  private final long seed;

  /// The change during which a store crashes.
  public enum CrashPoint {
    SPLIT("split"),
    MERGE("merge"),
    /// A new peer receives a snapshot.
    SNAPSHOT("snapshot"),
    /// One Region has hibernated and others are about to; they are then woken up.
    REST("rest"),
    /// Transactions hold locks and go on to commit.
    COMMIT("commit");

    private final String label;

    CrashPoint(String label) {
      this.label = label;
    }

    /// The value of `--crash-in`.
    public String label() {
      return label;
    }

    /// Parses a label; throws [IllegalArgumentException] if it is unknown.
    public static CrashPoint of(String label) {
      return Arrays.stream(values())
          .filter(change -> change.label.equals(label))
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "unknown crash point '%s'; valid values: %s"
                      .formatted(
                          label,
                          Arrays.stream(values())
                              .map(CrashPoint::label)
                              .collect(Collectors.joining(", ")))));
    }
  }

  public CrashDrill(SimulatedCluster cluster, SeededRandom random, CrashPoint change, long seed) {
    this.context = new FaultContext(cluster, random);
    this.clusterFaults = new ClusterFaults(context);
    this.change = change;
    this.seed = seed;
  }

  /// Starts the change as soon as the cluster is healthy and the change is possible.
  public void start() {
    if (!clusterFaults.isHealthy() || !begin()) {
      context.after(POLL_NANOS, this::start);
    }
  }

  private boolean begin() {
    return switch (change) {
      case SPLIT -> armCrashIf(clusterFaults.split());
      case MERGE -> armCrashIf(clusterFaults.merge());
      case REST -> armCrashIf(context.stores().stream().anyMatch(CrashDrill::hasHibernatedRegion));
      case COMMIT ->
          armCrashIf(
              context.stores().stream().map(StoreNode::memory).anyMatch(EngineContents::hasLocks));
      case SNAPSHOT -> {
        boolean started = clusterFaults.removeReplica();
        if (started) {
          awaitNewReplica();
        }
        yield started;
      }
    };
  }

  private static boolean hasHibernatedRegion(StoreNode node) {
    var store = node.store();
    return store != null && store.hibernatedCount() > 0;
  }

  /// Waits for PD to add a replacement for the removed peer.
  private void awaitNewReplica() {
    if (clusterFaults.hasLearner()) {
      armCrashIf(true);
    } else {
      context.after(POLL_NANOS, this::awaitNewReplica);
    }
  }

  private boolean armCrashIf(boolean started) {
    int stores = context.stores().size();
    var node = context.stores().get((int) Math.floorMod(seed, (long) stores));
    long step = 1 + Math.floorMod(Math.floorDiv(seed, (long) stores), (long) STEPS);
    var process = node.process();
    if (started && process != null) {
      boolean powerCut = context.random().nextBoolean(0.5);
      process.killAfter(
          step,
          () -> {
            var what = "dies at step %d of a %s".formatted(step, change.label);
            context.cluster().trace().event(node.machine().name(), Kind.FAULT, 0, 0, what);
            node.onProcessExit(powerCut);
            context.cluster().restartSoon(node);
          });
    }
    return started;
  }
}
