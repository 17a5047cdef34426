package dev.cairn.pd.config;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import java.util.List;
import java.util.Map;

/// How Regions are replicated where no placement rule overrides it.
///
/// @param maxReplicas Replicas per Region, 1 to 15. The startup value applies only to a new
///   cluster; change it online after that.
/// @param locationLabels Store labels that describe the topology, from widest to narrowest, such as
///   `zone,rack,host`. Replicas are spread across them.
/// @param isolationLevel The location label whose value no two replicas of a Region may share.
///   Empty for none.
/// @param strictlyMatchLabel Whether to reject stores that do not have exactly the location labels.
/// @param enablePlacementRules Whether user-defined placement rules apply.
/// @param leaderZone The `zone` label of the stores and PD members that lead while they can. Empty
///   for no preference.
public record ReplicationConfig(
    @Default("3") int maxReplicas,
    @Default("") List<String> locationLabels,
    @Default("") String isolationLevel,
    @Default("false") boolean strictlyMatchLabel,
    @Default("true") boolean enablePlacementRules,
    @Default("") String leaderZone) {
  /// The upstream defaults.
  public static final ReplicationConfig DEFAULT = ConfigRecords.defaults(ReplicationConfig.class);

  private static final int REPLICAS_MAX = 15;

  public ReplicationConfig {
    locationLabels = List.copyOf(locationLabels);
    if (maxReplicas < 1 || maxReplicas > REPLICAS_MAX) {
      throw new IllegalArgumentException(
          "max-replicas must lie between 1 and %d, not %d".formatted(REPLICAS_MAX, maxReplicas));
    }
    if (!isolationLevel.isEmpty() && !locationLabels.contains(isolationLevel)) {
      throw new IllegalArgumentException(
          "isolation-level '%s' is not one of the location-labels %s"
              .formatted(isolationLevel, locationLabels));
    }
  }

  /// A copy with the given replica count.
  public ReplicationConfig withMaxReplicas(int count) {
    return count == maxReplicas ? this : ConfigRecords.copy(this, Map.of("maxReplicas", count));
  }
}
