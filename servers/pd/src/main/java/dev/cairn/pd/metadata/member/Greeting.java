package dev.cairn.pd.metadata.member;

import java.util.List;

/// What a PD process says about itself to another.
///
/// @param cluster [Membership#firstClusterId]; 0 until the process has learned it
/// @param group the Raft group id
/// @param formerGroups the groups that `--force-new-cluster` has replaced with this one
/// @param member the member id
/// @param incarnation random for each start, to tell apart two processes with one member id
/// @param addresses where its peer port may be reachable, as `host:port`, the preferred one first
/// @param active false while it checks whether it may start
public record Greeting(
    long cluster,
    long group,
    List<Long> formerGroups,
    long member,
    long incarnation,
    List<String> addresses,
    boolean active) {
  public Greeting {
    formerGroups = List.copyOf(formerGroups);
    addresses = List.copyOf(addresses);
  }

  /// Whether both may be in one Raft group. Clusters that were created with the same flags have the
  /// same group and member ids, and differ only in their cluster ids.
  boolean sharesGroupWith(Greeting other) {
    return mayShareClusterWith(other) && group == other.group;
  }

  /// Whether `other` is a second process with this member id.
  boolean isDuplicatedBy(Greeting other) {
    return sharesGroupWith(other) && member == other.member && incarnation != other.incarnation;
  }

  /// Whether the group of `other` was forced from a member of this one's.
  boolean isSupersededBy(Greeting other) {
    return mayShareClusterWith(other) && group != other.group && other.formerGroups.contains(group);
  }

  private boolean mayShareClusterWith(Greeting other) {
    return cluster == other.cluster || cluster == 0 || other.cluster == 0;
  }
}
