package dev.cairn.sim.node;

import dev.cairn.pd.checker.MergeLimits;
import java.time.Duration;

/// How a simulated cluster is made.
///
/// @param pds how many members PD has
/// @param stores how many stores it begins with
/// @param regions how many Regions
/// @param replicas how many replicas PD wants of each
/// @param tick the stores' tick; everything that counts in ticks follows it
/// @param preVote whether candidates ask first
/// @param logTrimEntries after how many entries logs are cut
/// @param raftLogBytesMax above which a store's Regions have to drop what they can
/// @param flushBytes after how many bytes engines flush by themselves, 0: when asked to
/// @param storeDown after how long PD gives a silent store up
/// @param merges when PD merges Regions by itself
public record Shape(
    int pds,
    int stores,
    int regions,
    int replicas,
    Duration tick,
    boolean preVote,
    long logTrimEntries,
    long raftLogBytesMax,
    long flushBytes,
    Duration storeDown,
    MergeLimits merges) {
  /// Ticks of the shortest election timeout.
  static final int ELECTION_TICKS = 10;

  /// Ticks of a leader's lease.
  static final int LEASE_TICKS = 8;

  /// How many stores a cluster may have: as many as replicas at least.
  public static final int STORES_MIN = 3;

  public static final int STORES_MAX = 9;

  /// How many Regions: each begins with a letter.
  public static final int REGIONS_MAX = 20;

  /// A Raft log's bound that is never reached.
  public static final long RAFT_LOG_LARGE = 1L << 30;

  /// The same with another bound of the Raft log.
  public Shape withRaftLogBytesMax(long bytes) {
    return new Shape(
        pds,
        stores,
        regions,
        replicas,
        tick,
        preVote,
        logTrimEntries,
        bytes,
        flushBytes,
        storeDown,
        merges);
  }

  /// The same with another number of PDs.
  public Shape withPds(int number) {
    return new Shape(
        number,
        stores,
        regions,
        replicas,
        tick,
        preVote,
        logTrimEntries,
        raftLogBytesMax,
        flushBytes,
        storeDown,
        merges);
  }

  /// Nothing unusual but the size.
  public static Shape ordinary(int stores, int regions) {
    return new Shape(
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
