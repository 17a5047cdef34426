package dev.cairn.pd.api.http;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.RuleSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Classifies unhealthy Regions by the names of `/regions/check/...`.
///
/// @param rules determine the expected peer count
/// @param offlineStores the ids of Offline stores
public record RegionHealthClassifier(RuleSet rules, Set<Long> offlineStores) {
  static final List<String> NAMES =
      List.of(
          "miss-peer",
          "extra-peer",
          "down-peer",
          "pending-peer",
          "offline-peer",
          "learner-peer",
          "empty-region");

  /// Uses the current rules and store states.
  public static RegionHealthClassifier of(PlacementDriver driver) {
    return new RegionHealthClassifier(
        driver.withCoordinator(scheduling -> scheduling.effectiveRules()),
        driver.stores().stream()
            .filter(store -> store.condition() == StoreInfo.Condition.OFFLINE)
            .map(StoreInfo::id)
            .collect(Collectors.toSet()));
  }

  /// The number of Regions in each class, by the metric label that dashboards use.
  public Map<String, Long> counts(PlacementDriver driver) {
    var regions = driver.scan(KeyRange.ALL, 0);
    var counts = new LinkedHashMap<String, Long>();
    for (String name : NAMES) {
      var metric = name.endsWith("-region") ? name + "-count" : name + "-region-count";
      counts.put(metric, regions.stream().filter(predicate(name)).count());
    }
    return counts;
  }

  /// The predicate for the class `name`.
  Predicate<RegionInfo> predicate(String name) {
    return switch (name) {
      case "miss-peer" -> info -> info.region().peers().size() < expectedPeers(info);
      case "extra-peer" -> info -> info.region().peers().size() > expectedPeers(info);
      case "down-peer" -> info -> !info.downPeers().isEmpty();
      case "pending-peer" -> info -> !info.pendingPeers().isEmpty();
      case "offline-peer" ->
          info -> info.region().peers().stream().map(Peer::store).anyMatch(offlineStores::contains);
      case "learner-peer" -> info -> !info.learners().isEmpty();
      case "empty-region" -> info -> UnitFormat.mebibytes(info.traffic().approximateSize()) <= 1;
      default ->
          throw new IllegalArgumentException(
              "unknown Region check '" + name + "'; must be one of " + String.join(", ", NAMES));
    };
  }

  /// Uses the rules at the start key; a Region that spans a rule boundary is about to be split.
  private int expectedPeers(RegionInfo info) {
    return rules.rulesAt(info.region().range().start()).stream()
        .mapToInt(PlacementRule::count)
        .sum();
  }
}
