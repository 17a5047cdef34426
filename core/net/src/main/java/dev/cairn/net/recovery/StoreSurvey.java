package dev.cairn.net.recovery;

import dev.cairn.net.access.BlockFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What one store knows of the state that PD keeps.
///
/// @param source where the survey was taken, for the operator
/// @param registration the running store's `metapb.Store` in base64; empty if it does not serve
/// @param highestId the highest store, Region or peer id in its Region metadata
/// @param highestTimestamp the highest timestamp in its data, its Raft logs and its memory
/// @param safePoint the cluster-wide GC safe point
/// @param keyspaceSafePoints the safe points of keyspaces with keyspace-level GC, by id
/// @param keyspaces the ids of the keyspaces that hold data or have a Region of their own
/// @param formatLevel the level that its data directory is marked with
/// @param regions the `metapb.Region` of each replica, in base64
/// @param formerRegions the same for replicas that moved away; their ranges may be outdated
/// @param blocks null from the previous release
public record StoreSurvey(
    long cluster,
    long store,
    String source,
    String registration,
    long highestId,
    long highestTimestamp,
    long safePoint,
    Map<Integer, Long> keyspaceSafePoints,
    Set<Integer> keyspaces,
    int formatLevel,
    List<String> regions,
    List<String> formerRegions,
    BlockFile.@Nullable Contents blocks) {
  private static final int KEYSPACE_ID_MAX = 0xff_ffff;

  /// Ids and timestamps above this would leave too few for the future.
  public static final long NUMBER_MAX = 1L << 62;

  /// Throws [IllegalArgumentException] for a value out of range.
  public StoreSurvey {
    keyspaceSafePoints = Map.copyOf(keyspaceSafePoints);
    keyspaces = Set.copyOf(keyspaces);
    regions = List.copyOf(regions);
    formerRegions = List.copyOf(formerRegions);
    if (cluster <= 0 || store <= 0 || formatLevel <= 0) {
      throw new IllegalArgumentException("cluster, store and formatLevel must be positive");
    }
    checkNumber("the highest id", highestId);
    checkNumber("the highest timestamp", highestTimestamp);
    checkNumber("a safe point", safePoint);
    keyspaceSafePoints.values().forEach(point -> checkNumber("a safe point", point));
    keyspaceSafePoints.keySet().forEach(StoreSurvey::checkKeyspace);
    keyspaces.forEach(StoreSurvey::checkKeyspace);
  }

  static void checkNumber(String name, long number) {
    if (number < 0 || number > NUMBER_MAX) {
      throw new IllegalArgumentException(
          "%s must be between 0 and %d, not %d".formatted(name, NUMBER_MAX, number));
    }
  }

  static void checkKeyspace(int id) {
    if (id < 0 || id > KEYSPACE_ID_MAX) {
      throw new IllegalArgumentException(
          "a keyspace id must be between 0 and %d, not %d".formatted(KEYSPACE_ID_MAX, id));
    }
  }
}
