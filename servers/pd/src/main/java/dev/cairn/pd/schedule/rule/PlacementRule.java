package dev.cairn.pd.schedule.rule;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.StoreMeta;
import java.util.List;

/// A placement rule: the number, role and location of some replicas of the Regions in a key range.
///
/// @param range encoded like Region boundaries
/// @param constraints the label constraints that a store must all satisfy
public record PlacementRule(
    Id id,
    Priority priority,
    KeyRange range,
    Role role,
    int count,
    List<LabelConstraint> constraints,
    Location location) {
  /// The id of the default rule, which places `max-replicas` voters on any stores.
  public static final Id DEFAULT = new Id("pd", "default");

  private static final int COUNT_MAX = 15;

  public PlacementRule {
    constraints = List.copyOf(constraints);
    if (count < 1 || count > COUNT_MAX) {
      throw new IllegalArgumentException(
          "rule %s: count must lie between 1 and %d, not %d".formatted(id, COUNT_MAX, count));
    }
    if (role == Role.LEADER && count > 1) {
      throw new IllegalArgumentException(
          "rule " + id + ": a leader rule must have count 1, not " + count);
    }
  }

  /// A rule's id: its group and a name that is unique in the group.
  public record Id(String group, String name) {
    public Id {
      if (group.isEmpty() || name.isEmpty()) {
        throw new IllegalArgumentException("a rule needs group_id and id");
      }
    }

    @Override
    public String toString() {
      return group + "/" + name;
    }
  }

  /// A rule's priority within its group.
  ///
  /// @param index rules with a higher index apply later
  /// @param override whether the rule disables the group's earlier rules in its range
  public record Priority(int index, boolean override) {}

  /// How replicas are isolated from each other.
  ///
  /// @param labels the location labels from widest to narrowest, such as `zone, rack, host`
  /// @param isolation the label whose value no two replicas may share; empty for none
  public record Location(List<String> labels, String isolation) {
    /// No isolation.
    public static final Location NONE = new Location(List.of(), "");

    public Location {
      labels = List.copyOf(labels);
      if (!isolation.isEmpty() && !labels.contains(isolation)) {
        throw new IllegalArgumentException(
            "isolation_level '%s' is not one of the location labels %s"
                .formatted(isolation, labels));
      }
    }
  }

  /// The Raft role that a rule requires.
  public enum Role {
    /// A voter that may lead.
    VOTER,
    /// The leader.
    LEADER,
    /// A voter that must not lead.
    FOLLOWER,
    /// A non-voting replica.
    LEARNER;

    /// Whether the role counts towards the quorum.
    public boolean votes() {
      return this != LEARNER;
    }

    public boolean mayLead() {
      return this == VOTER || this == LEADER;
    }
  }

  /// Whether the rule allows a replica on the store. A store with an exclusive label (`engine`,
  /// `exclusive`, or one starting with `$`) only matches rules that constrain that label.
  public boolean matches(StoreMeta store) {
    for (var label : store.labels()) {
      if (isExclusiveLabel(label.key())
          && constraints.stream()
              .noneMatch(constraint -> constraint.key().equalsIgnoreCase(label.key()))) {
        return false;
      }
    }
    return constraints.stream().allMatch(constraint -> constraint.matches(store));
  }

  /// Whether the store has an exclusive label.
  public static boolean hasExclusiveLabel(StoreMeta store) {
    return store.labels().stream().anyMatch(label -> isExclusiveLabel(label.key()));
  }

  private static boolean isExclusiveLabel(String label) {
    return label.startsWith("$") || label.equals("engine") || label.equals("exclusive");
  }

  /// A copy with the given count.
  PlacementRule withCount(int newCount) {
    return new PlacementRule(id, priority, range, role, newCount, constraints, location);
  }
}
