package dev.cairn.benchmarks.overload;

import java.util.Locale;

/// The loads, in the order in which they run. The module's README describes them.
enum Scenario {
  CROWD_PUT(Group.JAVA),
  SURGE_PUT(Group.JAVA),
  CROWD_TRANSFER(Group.JAVA),
  SURGE_TRANSFER(Group.JAVA),
  CROWD_HOT(Group.JAVA),
  CROWD_HOT_LOCKING(Group.JAVA),
  SURGE_SCAN(Group.JAVA),
  SEATS(Group.JAVA),
  SURGE_REPLICATION(Group.LIMITED_REPLICATION),
  GO_COLD(Group.GO),
  GO_TRANSFER(Group.GO),
  GO_TRANSFER_LIMITED(Group.GO),
  GO_LOCKED(Group.GO),
  GO_LOCKED_FAIR(Group.GO);

  /// The scenarios of a group share a cluster.
  enum Group {
    JAVA,
    LIMITED_REPLICATION,
    GO
  }

  final Group group;

  Scenario(Group group) {
    this.group = group;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replaceFirst("_", ":").replace('_', '-');
  }
}
