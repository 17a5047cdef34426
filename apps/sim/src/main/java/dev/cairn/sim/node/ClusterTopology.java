package dev.cairn.sim.node;

import dev.cairn.pd.schedule.checker.MergeLimits;
import java.time.Duration;

/// The size and configuration of a simulated cluster.
///
/// @param pds the number of PD members
/// @param regions the initial number of Regions
/// @param replicas PD's max-replicas
/// @param tick the stores' Raft tick; all tick-based timeouts scale with it
/// @param logTrimEntries the entry count at which a Raft log is compacted
/// @param raftLogBytesMax the Raft log size per store above which all Regions compact
/// @param flushBytes the unflushed bytes at which an engine flushes; 0 for explicit flushes only
/// @param storeDownTime how long without heartbeats until PD marks a store down
/// @param merges the limits of PD's automatic merges
public record ClusterTopology(
    int pds,
    int stores,
    int regions,
    int replicas,
    Duration tick,
    boolean preVote,
    long logTrimEntries,
    long raftLogBytesMax,
    long flushBytes,
    Duration storeDownTime,
    MergeLimits merges) {
  /// The minimum election timeout.
  static final int ELECTION_TICKS = 10;

  /// No fewer stores than replicas.
  public static final int STORES_MIN = 3;

  public static final int STORES_MAX = 9;

  /// Each initial Region starts at a letter of the alphabet.
  public static final int REGIONS_MAX = 20;

  /// A Raft log size limit that is never reached.
  public static final long RAFT_LOG_LARGE = 1L << 30;

  /// A cluster of this size with default settings.
  public static ClusterTopology withDefaults(int stores, int regions) {
    return new ClusterTopology(
        1,
        stores,
        regions,
        3,
        Duration.ofMillis(100),
        true,
        100,
        RAFT_LOG_LARGE,
        64 << 10,
        Duration.ofSeconds(30),
        MergeLimits.NEVER);
  }
}
