package dev.cairn.pd.http;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.rule.Rule;
import dev.cairn.pd.rule.RuleSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Classifies unhealthy Regions by the names of `/regions/check/...`.
///
/// @param rules determine the expected peer count
/// @param leaving the ids of Offline stores
public record RegionChecks(RuleSet rules, Set<Long> leaving) {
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
  public static RegionChecks of(Driver driver) {
    return new RegionChecks(
        driver.scheduling(scheduling -> scheduling.rulesInForce()),
        driver.stores().stream()
            .filter(store -> store.condition() == Store.Condition.OFFLINE)
            .map(Store::id)
            .collect(Collectors.toSet()));
  }

  /// The number of Regions in each class, by the metric label that dashboards use.
  public Map<String, Long> counts(Driver driver) {
    var regions = driver.scan(KeyRange.ALL, 0);
    var counts = new LinkedHashMap<String, Long>();
    for (String name : NAMES) {
      var metric = name.endsWith("-region") ? name + "-count" : name + "-region-count";
      counts.put(metric, regions.stream().filter(named(name)).count());
    }
    return counts;
  }

  /// The predicate for the class `name`.
  Predicate<RegionInfo> named(String name) {
    return switch (name) {
      case "miss-peer" -> info -> info.region().peers().size() < wanted(info);
      case "extra-peer" -> info -> info.region().peers().size() > wanted(info);
      case "down-peer" -> info -> !info.downPeers().isEmpty();
      case "pending-peer" -> info -> !info.pendingPeers().isEmpty();
      case "offline-peer" ->
          info -> info.region().peers().stream().map(Peer::store).anyMatch(leaving::contains);
      case "learner-peer" -> info -> !info.learners().isEmpty();
      case "empty-region" -> info -> Sizes.mebibytes(info.traffic().approximateSize()) <= 1;
      default ->
          throw new IllegalArgumentException(
              "unknown Region check '" + name + "'; must be one of " + String.join(", ", NAMES));
    };
  }

  /// Uses the rules at the start key; a Region that spans a rule boundary is about to be split.
  private int wanted(RegionInfo info) {
    return rules.at(info.region().range().start()).stream().mapToInt(Rule::count).sum();
  }
}
