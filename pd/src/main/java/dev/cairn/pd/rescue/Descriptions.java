package dev.cairn.pd.rescue;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;
import java.util.stream.Collectors;

/// Describes for the user what unsafe recovery does to a Region and what data it may lose.
public final class Descriptions {
  private Descriptions() {}

  /// Describes the recovery of a Region from a surviving replica.
  public static String of(RescuePlan.Survivor survivor) {
    var region = survivor.region();
    var chosen = survivor.chosen();
    var missing =
        region.peers().stream()
            .map(Peer::store)
            .filter(store -> store != chosen.store())
            .filter(store -> survivor.others().stream().noneMatch(one -> one.store() == store))
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    var why =
        survivor.others().isEmpty()
            ? "the only surviving replica"
            : "the longest log; other survivors: "
                + survivor.others().stream()
                    .map(one -> "store %d up to %s".formatted(one.store(), end(one)))
                    .collect(Collectors.joining(", "));
    return "Region %d %s recovers from store %d, up to %s (%s); any later writes held only by stores %s are permanently lost, even if committed"
        .formatted(region.id(), region.range(), chosen.store(), end(chosen), why, missing);
  }

  private static String end(Remains one) {
    return "entry %d of term %d".formatted(one.lastIndex(), one.lastTerm());
  }

  /// Describes an empty Region that replaces the lost Regions in `before`.
  public static String of(Region begins, List<Region> before) {
    var names = before.stream().map(region -> "" + region.id()).collect(Collectors.joining(", "));
    return "Region %d %s is created empty on store %d; all data in this range is permanently lost (previous Regions: %s)"
        .formatted(
            begins.id(),
            begins.range(),
            begins.peers().getFirst().store(),
            names.isEmpty() ? "none" : names);
  }
}
