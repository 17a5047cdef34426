package dev.cairn.tools.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The result of a consistency check.
///
/// @param problems the confirmed problems
/// @param unconfirmed findings of the last scan that were not confirmed because the cluster was
///   changing
record ConsistencyReport(Coverage coverage, List<Problem> problems, List<Problem> unconfirmed) {
  /// How much was checked.
  ///
  /// @param pairs the pairs in the compared Regions, counting each once
  record Coverage(
      int regions, int stores, long comparedRegions, long comparedReplicas, long pairs) {}

  ConsistencyReport {
    problems = List.copyOf(problems);
    unconfirmed = List.copyOf(unconfirmed);
  }

  /// Whether there are no findings, confirmed or not.
  boolean isConsistent() {
    return problems.isEmpty() && unconfirmed.isEmpty();
  }

  List<String> lines() {
    var lines = new ArrayList<String>();
    problems.forEach(problem -> describe(problem, lines));
    for (var problem : unconfirmed) {
      lines.add("Unconfirmed: " + problem.description());
    }
    if (!unconfirmed.isEmpty()) {
      lines.add("    What to do: the cluster changed during the check; run it again.");
    }
    if (!isConsistent()) {
      lines.add("");
    }
    lines.add(summary());
    return lines;
  }

  private static void describe(Problem problem, List<String> lines) {
    lines.add(problem.description());
    problem.details().forEach(detail -> lines.add("    " + detail));
    lines.add("    What to do: " + problem.kind().advice());
  }

  private String summary() {
    var checked = count(coverage.regions(), "Region") + " on " + count(coverage.stores(), "store");
    var compared =
        coverage.comparedRegions() == 0
            ? "No data was compared."
            : "Compared the data of %s (%s, %s)."
                .formatted(
                    count(coverage.comparedRegions(), "Region"),
                    count(coverage.comparedReplicas(), "replica"),
                    count(coverage.pairs(), "pair"));
    return isConsistent()
        ? "No problems: PD and the stores agree on %s. %s".formatted(checked, compared)
        : "%s in %s. %s"
            .formatted(
                count((long) problems.size() + unconfirmed.size(), "problem"), checked, compared);
  }

  private static String count(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  JsonNode json() {
    var root = JsonNodeFactory.instance.objectNode();
    root.put("ok", isConsistent());
    root.put("regions", coverage.regions());
    root.put("stores", coverage.stores());
    root.put("compared_regions", coverage.comparedRegions());
    root.put("compared_replicas", coverage.comparedReplicas());
    root.put("pairs", coverage.pairs());
    var list = root.putArray("problems");
    problems.forEach(problem -> list.add(json(problem, true)));
    unconfirmed.forEach(problem -> list.add(json(problem, false)));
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
    node.put("what", problem.description());
    var details = node.putArray("details");
    problem.details().forEach(details::add);
    node.put("advice", problem.kind().advice());
    return node;
  }
}
