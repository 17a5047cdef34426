package dev.cairn.pd.schedule.unsaferecovery;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.stream.Collectors;

/// Describes for the user what unsafe recovery does to a Region and what data it may lose.
public final class RecoveryPlanFormatter {
  private RecoveryPlanFormatter() {}

  /// Describes the recovery of a Region from a surviving replica.
  public static String describe(UnsafeRecoveryPlan.Survivor survivor) {
    var region = survivor.region();
    var chosen = survivor.chosen();
    var missing =
        region.peers().stream()
            .map(Peer::store)
            .filter(store -> store != chosen.store())
            .filter(
                store -> survivor.others().stream().noneMatch(report -> report.store() == store))
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    var reason =
        survivor.others().isEmpty()
            ? "the only surviving replica"
            : "the longest log; other survivors: "
                + survivor.others().stream()
                    .map(report ->
                        "store %d up to %s".formatted(report.store(), describeLastEntry(report)))
                    .collect(Collectors.joining(", "));
    return "Region %d %s recovers from store %d, up to %s (%s); any later writes held only by stores %s are permanently lost, even if committed"
        .formatted(
            region.id(),
            region.range(),
            chosen.store(),
            describeLastEntry(chosen),
            reason,
            missing);
  }

  private static String describeLastEntry(SurvivingPeerReport report) {
    return "entry %d of term %d".formatted(report.lastIndex(), report.lastTerm());
  }

  /// Describes an empty Region that replaces the lost Regions in `lostRegions`.
  public static String describe(Region emptyRegion, List<Region> lostRegions) {
    var names =
        lostRegions.stream().map(region -> "" + region.id()).collect(Collectors.joining(", "));
    return "Region %d %s is created empty on store %d; all data in this range is permanently lost (previous Regions: %s)"
        .formatted(
            emptyRegion.id(),
            emptyRegion.range(),
            emptyRegion.peers().getFirst().store(),
            names.isEmpty() ? "none" : names);
  }

  /// A clause that names the replicas left in a lost range, or the empty string. They predate a
  /// split or merge, never get a leader again, and keep overlapping snapshots off their stores.
  static String describeOutdated(KeyRange hole, List<SurvivingPeerReport> reports) {
    var outdated =
        reports.stream()
            .filter(report -> report.region().range().overlaps(hole))
            .map(report -> "Region %d on store %d".formatted(report.region().id(), report.store()))
            .sorted()
            .collect(Collectors.joining(", "));
    return outdated.isEmpty()
        ? ""
        : "; outdated replicas (%s) keep new ones in their ranges off their stores, so replace those stores"
            .formatted(outdated);
  }
}
