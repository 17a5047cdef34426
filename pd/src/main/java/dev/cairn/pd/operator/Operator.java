package dev.cairn.pd.operator;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.pd.cluster.RegionInfo;
import java.time.Duration;
import java.util.List;

/// Steps that change one Region, in order.
///
/// @param regionId the Region
/// @param origin the Region's epoch when it was decided
/// @param kind on whose behalf
/// @param description what for, as tools show it: `make-up-replica`
/// @param steps at least one
public record Operator(
    long regionId, Epoch origin, Kind kind, String description, List<Step> steps) {
  /// The description of the transfers that evict a slow store.
  public static final String EVICT_SLOW_STORE = "evict-slow-store";

  public Operator {
    steps = List.copyOf(steps);
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("operator " + description + " has no steps");
    }
  }

  /// On whose behalf an operator works, and what it does.
  public enum Kind {
    /// A checker's, for the number of replicas.
    REPLICA("replica"),
    /// A checker's, for Regions that have become too small.
    MERGE("merge"),
    /// A client's, that wants a Region divided.
    SPLIT("split"),
    /// A client's, that wants a Region placed elsewhere.
    SCATTER("admin,region,leader"),
    /// Somebody's who looks after the cluster and says which peer or leader shall be where.
    ADMIN("admin"),
    /// A scheduler's, that spreads what is much used.
    HOT_REGION("hot-region"),
    /// A scheduler's, that moves replicas.
    REGION("region"),
    /// A scheduler's, that moves leaders.
    LEADER("leader");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    /// As tools show it.
    public String text() {
      return text;
    }

    /// Whether somebody outside asked for it, who waits.
    public boolean isWished() {
      return switch (this) {
        case REPLICA, MERGE, HOT_REGION, REGION, LEADER -> false;
        case SPLIT, SCATTER, ADMIN -> true;
      };
    }

    /// Whether it makes a cluster that is well a little better, and can wait for anything else.
    public boolean isBalancing() {
      return switch (this) {
        case HOT_REGION, REGION, LEADER -> true;
        case REPLICA, MERGE, SPLIT, SCATTER, ADMIN -> false;
      };
    }

    /// Whether it ends one of the other kind that is at work on the same Region.
    boolean replaces(Kind other) {
      return other.isBalancing() && (this == REPLICA || isWished());
    }
  }

  /// A checker's operator on `region` as it is.
  public static Operator on(RegionInfo region, String description, Step... steps) {
    return of(region, Kind.REPLICA, description, List.of(steps));
  }

  /// An operator on `region` as it is.
  public static Operator of(RegionInfo region, Kind kind, String description, List<Step> steps) {
    return new Operator(region.id(), region.region().epoch(), kind, description, steps);
  }

  /// Whether it replaces the operator that is running on the same Region.
  boolean replaces(Operator running) {
    if (description.equals(EVICT_SLOW_STORE)) {
      return running.isPreemptible();
    }
    return kind.replaces(running.kind) && (kind.isWished() || running.isPreemptible());
  }

  /// Whether the eviction of a slow store replaces it: it may be stuck on that store's disk. PD
  /// plans its own operators again, which it cannot do for those that a user asked for.
  boolean isPreemptible() {
    return !kind.isWished() && !description.equals(EVICT_SLOW_STORE);
  }

  /// How long all of it may take.
  public Duration timeout() {
    return steps.stream().map(Step::timeout).reduce(Duration.ZERO, Duration::plus);
  }

  /// Whether somebody else has changed the Region's members meanwhile.
  boolean isOvertaken(RegionInfo region) {
    long changed = region.region().epoch().confVer() - origin.confVer();
    return changed > steps.stream().mapToInt(step -> step.confVerChanged(region)).sum();
  }
}
