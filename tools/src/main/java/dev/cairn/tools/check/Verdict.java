package dev.cairn.tools.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The result of a consistency check.
///
/// @param problems the confirmed problems
/// @param passing findings of the last scan that were not confirmed because the cluster was
///   changing
record Verdict(Extent extent, List<Problem> problems, List<Problem> passing) {
  /// How much was checked.
  ///
  /// @param pairs the pairs in the compared Regions, counting each once
  record Extent(int regions, int stores, long comparedRegions, long comparedReplicas, long pairs) {}

  Verdict {
    problems = List.copyOf(problems);
    passing = List.copyOf(passing);
  }

  /// Whether there are no findings, confirmed or not.
  boolean isWell() {
    return problems.isEmpty() && passing.isEmpty();
  }

  List<String> lines() {
    var lines = new ArrayList<String>();
    problems.forEach(problem -> describe(problem, lines));
    for (var problem : passing) {
      lines.add("Unconfirmed: " + problem.what());
    }
    if (!passing.isEmpty()) {
      lines.add("    What to do: the cluster changed during the check; run it again.");
    }
    if (!isWell()) {
      lines.add("");
    }
    lines.add(summary());
    return lines;
  }

  private static void describe(Problem problem, List<String> lines) {
    lines.add(problem.what());
    problem.details().forEach(detail -> lines.add("    " + detail));
    lines.add("    What to do: " + problem.kind().advice());
  }

  private String summary() {
    var looked = count(extent.regions(), "Region") + " on " + count(extent.stores(), "store");
    var compared =
        extent.comparedRegions() == 0
            ? "No data was compared."
            : "Compared the data of %s (%s, %s)."
                .formatted(
                    count(extent.comparedRegions(), "Region"),
                    count(extent.comparedReplicas(), "replica"),
                    count(extent.pairs(), "pair"));
    return isWell()
        ? "No problems: PD and the stores agree on %s. %s".formatted(looked, compared)
        : "%s in %s. %s"
            .formatted(count((long) problems.size() + passing.size(), "problem"), looked, compared);
  }

  private static String count(long count, String one) {
    return String.format(Locale.ROOT, "%,d %s%s", count, one, count == 1 ? "" : "s");
  }

  JsonNode json() {
    var root = JsonNodeFactory.instance.objectNode();
    root.put("ok", isWell());
    root.put("regions", extent.regions());
    root.put("stores", extent.stores());
    root.put("compared_regions", extent.comparedRegions());
    root.put("compared_replicas", extent.comparedReplicas());
    root.put("pairs", extent.pairs());
    var list = root.putArray("problems");
    problems.forEach(problem -> list.add(json(problem, true)));
    passing.forEach(problem -> list.add(json(problem, false)));
    return root;
  }

  private static JsonNode json(Problem problem, boolean certain) {
    var node = JsonNodeFactory.instance.objectNode();
    node.put("kind", problem.kind().label());
    if (problem.region() != 0) {
      node.put("region", problem.region());
    }
    if (problem.store() != 0) {
      node.put("store", problem.store());
    }
    node.put("certain", certain);
    node.put("what", problem.what());
    var details = node.putArray("details");
    problem.details().forEach(details::add);
    node.put("advice", problem.kind().advice());
    return node;
  }
}
