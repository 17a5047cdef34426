package dev.cairn.sim.check;

/// An isolation level to check a history against (Adya 1999; Kingsbury & Alvaro 2020).
public enum IsolationModel {
  /// Each transaction reads one committed snapshot, and writers of the same key do not overlap. A
  /// cycle with two consecutive anti-dependencies (write skew) is allowed.
  SNAPSHOT_ISOLATION,
  /// Equivalent to some serial order.
  SERIALIZABLE,
  /// Equivalent to a serial order that is consistent with real time.
  STRICT_SERIALIZABLE
}
