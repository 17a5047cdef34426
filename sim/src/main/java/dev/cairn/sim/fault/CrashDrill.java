package dev.cairn.sim.fault;

import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.trace.TraceEvent.Kind;
import java.util.Arrays;
import java.util.stream.Collectors;

/// One change of a Region, begun while all is well, in the middle of which a store dies: which one,
/// and at which of its steps, follows from the seed, so that seeds in a row go through all steps of
/// all stores. A step is each use of the disk, the engine or another thing outside the process.
///
/// For the world's thread.
public final class CrashDrill {
  /// So many steps cover the longest change, clients included.
  public static final int STEPS = 500;

  private static final long LOOK_NANOS = 20_000_000;

  private final Scene scene;
  private final ClusterFaults whole;
  private final Change change;
  private final long seed;

  /// What a Region goes through.
  public enum Change {
    /// It is divided.
    SPLIT("split"),
    /// It becomes a part of the one beside it.
    MERGE("merge"),
    /// It gets a replica, which is sent all the data.
    SNAPSHOT("snapshot"),
    /// It has come to rest, as others are about to, and is woken.
    REST("rest"),
    /// Transactions have locked keys in it, and go on to commit.
    COMMIT("commit");

    private final String label;

    Change(String label) {
      this.label = label;
    }

    /// What it is called on a command line.
    public String label() {
      return label;
    }

    /// The one with that label. Throws IllegalArgumentException if there is none.
    public static Change of(String label) {
      return Arrays.stream(values())
          .filter(change -> change.label.equals(label))
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "there is no change '%s'; there are: %s"
                      .formatted(
                          label,
                          Arrays.stream(values())
                              .map(Change::label)
                              .collect(Collectors.joining(", ")))));
    }
  }

  /// A drill that has not begun.
  public CrashDrill(SimulatedCluster cluster, Chance chance, Change change, long seed) {
    this.scene = new Scene(cluster, chance);
    this.whole = new ClusterFaults(scene);
    this.change = change;
    this.seed = seed;
  }

  /// Begins the change as soon as it can be.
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
    return store != null && store.restingCount() > 0;
  }

  /// PD replaces it.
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
