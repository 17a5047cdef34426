package dev.cairn.pd.config;

import java.util.List;

/// How Regions are replicated where no placement rule overrides it.
///
/// @param maxReplicas replicas per Region; the startup value only applies to a new cluster, after
///   which the persisted value is used
/// @param locationLabels the store labels that describe the topology, from widest to narrowest,
///   such as `zone,rack,host`; replicas are spread across them
/// @param isolationLevel the location label whose value no two replicas may share; empty for none
/// @param strictlyMatchLabel whether to reject stores that do not have exactly the location labels
/// @param enablePlacementRules whether user-defined placement rules apply
public record ReplicationConfig(
    int maxReplicas,
    List<String> locationLabels,
    String isolationLevel,
    boolean strictlyMatchLabel,
    boolean enablePlacementRules) {
  /// The upstream defaults.
  public static final ReplicationConfig DEFAULT =
      new ReplicationConfig(
          /* maxReplicas= */ 3,
          /* locationLabels= */ List.of(),
          /* isolationLevel= */ "",
          /* strictlyMatchLabel= */ false,
          /* enablePlacementRules= */ true);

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
    return count == maxReplicas
        ? this
        : new ReplicationConfig(
            count, locationLabels, isolationLevel, strictlyMatchLabel, enablePlacementRules);
  }
}
