package dev.cairn.tools.replicate;

import dev.cairn.base.tso.Timestamps;

/// What a replicator stores with each of its writes. The two timestamps are of one moment, so the
/// standby's own timestamps later tell the primary's time, however far apart the two clocks are.
///
/// @param obstacle why the checkpoint does not advance; empty if it does
/// @param hasFailed whether the replicator has exited because of the obstacle
record Heartbeat(long primaryTs, long standbyTs, String obstacle, boolean hasFailed) {
  long ageMillis(long standbyNow) {
    return Math.max(
        0, Timestamps.physicalMillis(standbyNow) - Timestamps.physicalMillis(standbyTs));
  }

  /// The primary's timestamp now, if its clock has run as fast as the standby's.
  long primaryNow(long standbyNow) {
    return primaryTs + Timestamps.ofMillis(ageMillis(standbyNow));
  }
}
