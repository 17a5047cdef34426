package dev.cairn.sim.fault;

import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.Chance;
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

  private static final long LOOK_NANOS = 20_000_000;

  private final Scene scene;
  private final ClusterFaults whole;
  private final Change change;
  private final long seed;

  /// The change during which a store crashes.
  public enum Change {
    SPLIT("split"),
    MERGE("merge"),
    /// A new peer receives a snapshot.
    SNAPSHOT("snapshot"),
    /// One Region has hibernated and others are about to; they are then woken up.
    REST("rest"),
    /// Transactions hold locks and go on to commit.
    COMMIT("commit");

    private final String label;

    Change(String label) {
      this.label = label;
    }

    /// The value of `--crash-in`.
    public String label() {
      return label;
    }

    /// Parses a label; throws [IllegalArgumentException] if it is unknown.
    public static Change of(String label) {
      return Arrays.stream(values())
          .filter(change -> change.label.equals(label))
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "unknown crash point '%s'; valid values: %s"
                      .formatted(
                          label,
                          Arrays.stream(values())
                              .map(Change::label)
                              .collect(Collectors.joining(", ")))));
    }
  }

  public CrashDrill(SimulatedCluster cluster, Chance chance, Change change, long seed) {
    this.scene = new Scene(cluster, chance);
    this.whole = new ClusterFaults(scene);
    this.change = change;
    this.seed = seed;
  }

  /// Starts the change as soon as the cluster is healthy and the change is possible.
  public void start() {
    if (!whole.isWell() || !begin()) {
      scene.after(LOOK_NANOS, this::start);
    }
  }

  private boolean begin() {
    return switch (change) {
      case SPLIT -> armed(whole.split());
      case MERGE -> armed(whole.merge());
      case REST -> armed(scene.stores().stream().anyMatch(CrashDrill::hasResting));
      case COMMIT -> armed(scene.stores().stream().anyMatch(StoreNode::hasLocks));
      case SNAPSHOT -> {
        boolean begun = whole.removeReplica();
        if (begun) {
          awaitNewReplica();
        }
        yield begun;
      }
    };
  }

  private static boolean hasResting(StoreNode node) {
    var store = node.store();
    return store != null && store.hibernatedCount() > 0;
  }

  /// Waits for PD to add a replacement for the removed peer.
  private void awaitNewReplica() {
    if (whole.hasLearner()) {
      armed(true);
    } else {
      scene.after(LOOK_NANOS, this::awaitNewReplica);
    }
  }

  private boolean armed(boolean begun) {
    int stores = scene.stores().size();
    var node = scene.stores().get((int) Math.floorMod(seed, (long) stores));
    long step = 1 + Math.floorMod(Math.floorDiv(seed, (long) stores), (long) STEPS);
    var process = node.process();
    if (begun && process != null) {
      boolean powerCut = scene.chance().is(0.5);
      process.killAfter(
          step,
          () -> {
            var what = "dies at step %d of a %s".formatted(step, change.label);
            scene.cluster().trace().event(node.machine().name(), Kind.FAULT, 0, 0, what);
            node.ended(powerCut);
            scene.cluster().restartSoon(node);
          });
    }
    return begun;
  }
}
