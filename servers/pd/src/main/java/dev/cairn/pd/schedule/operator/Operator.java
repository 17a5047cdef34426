package dev.cairn.pd.schedule.operator;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.pd.cluster.RegionInfo;
import java.time.Duration;
import java.util.List;

/// A sequence of steps that changes one Region.
///
/// @param originEpoch the Region's epoch when the operator was created
/// @param description the name that tools show, such as `make-up-replica`
/// @param steps at least one
public record Operator(
    long regionId, Epoch originEpoch, Kind kind, String description, List<OperatorStep> steps) {
  /// The description of the transfers that evict a slow store.
  public static final String EVICT_SLOW_STORE = "evict-slow-store";

  public Operator {
    steps = List.copyOf(steps);
    if (steps.isEmpty()) {
      throw new IllegalArgumentException("operator " + description + " has no steps");
    }
  }

  /// What created an operator. Determines its priority and its schedule limit.
  public enum Kind {
    /// A checker's replica repair.
    REPLICA("replica"),
    /// A merge of small Regions.
    MERGE("merge"),
    /// A Region split.
    SPLIT("split"),
    /// A scatter requested by a client.
    SCATTER("admin,region,leader"),
    /// A peer or leader change requested by an administrator.
    ADMIN("admin"),
    /// A scheduler's move of a hot Region.
    HOT_REGION("hot-region"),
    /// A scheduler's replica move.
    REGION("region"),
    /// A scheduler's leader transfer.
    LEADER("leader");

    private final String text;

    Kind(String text) {
      this.text = text;
    }

    /// The name that tools show.
    public String text() {
      return text;
    }

    /// Whether a client or administrator requested the operator and waits for it.
    public boolean isUserRequested() {
      return switch (this) {
        case REPLICA, MERGE, HOT_REGION, REGION, LEADER -> false;
        case SPLIT, SCATTER, ADMIN -> true;
      };
    }

    /// Whether the operator only balances a healthy cluster, and so has the lowest priority.
    public boolean isBalancing() {
      return switch (this) {
        case HOT_REGION, REGION, LEADER -> true;
        case REPLICA, MERGE, SPLIT, SCATTER, ADMIN -> false;
      };
    }

    /// Whether this kind preempts a running operator of the other kind on the same Region.
    boolean replaces(Kind other) {
      return other.isBalancing() && (this == REPLICA || isUserRequested());
    }
  }

  /// Creates a replica operator at the Region's current epoch.
  public static Operator ofReplica(RegionInfo region, String description, OperatorStep... steps) {
    return of(region, Kind.REPLICA, description, List.of(steps));
  }

  /// Creates an operator at the Region's current epoch.
  public static Operator of(
      RegionInfo region, Kind kind, String description, List<OperatorStep> steps) {
    return new Operator(region.id(), region.region().epoch(), kind, description, steps);
  }

  /// Whether it replaces the operator that is running on the same Region.
  boolean replaces(Operator running) {
    if (description.equals(EVICT_SLOW_STORE)) {
      return running.isPreemptible();
    }
    return kind.replaces(running.kind) && (kind.isUserRequested() || running.isPreemptible());
  }

  /// Whether slow store eviction replaces this operator, which may be stuck on that store's disk.
  /// PD can plan its own operators again, but not those that a user requested.
  boolean isPreemptible() {
    return !kind.isUserRequested() && !description.equals(EVICT_SLOW_STORE);
  }

  /// The sum of the steps' timeouts.
  public Duration timeout() {
    return steps.stream().map(OperatorStep::timeout).reduce(Duration.ZERO, Duration::plus);
  }

  /// Whether the Region has had a conf change that this operator did not cause.
  boolean isStale(RegionInfo region) {
    long changed = region.region().epoch().confVer() - originEpoch.confVer();
    return changed > steps.stream().mapToInt(step -> step.confVerChanged(region)).sum();
  }
}
