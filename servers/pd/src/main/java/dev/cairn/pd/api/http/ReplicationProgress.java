package dev.cairn.pd.api.http;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.rule.PlacementRule;
import dev.cairn.pd.schedule.rule.RegionFit;

/// Whether the Regions of a key range follow the placement rules. The names are upstream's, and
/// TiDB shows them in `SHOW PLACEMENT`.
enum ReplicationProgress {
  REPLICATED,
  INPROGRESS,

  /// A rule asks for more peers than there are stores that it allows.
  PENDING;

  static ReplicationProgress of(PlacementDriver driver, KeyRange range) {
    var rules = driver.withCoordinator(scheduling -> scheduling.effectiveRules());
    var progress = REPLICATED;
    for (var info : driver.scan(range, 0)) {
      var regionRules = rules.rulesFor(info.region().range());
      if (regionRules == null) {
        // The Region has yet to be split at a rule's bound.
        progress = INPROGRESS;
      } else if (!RegionFit.of(info, regionRules, driver::store).isSatisfied()) {
        if (regionRules.stream().anyMatch(rule -> lacksStores(driver, rule))) {
          return PENDING;
        }
        progress = INPROGRESS;
      }
    }
    return progress;
  }

  private static boolean lacksStores(PlacementDriver driver, PlacementRule rule) {
    return driver.stores().stream()
            .filter(store -> !store.isLeaving() && rule.matches(store.meta()))
            .count()
        < rule.count();
  }
}
