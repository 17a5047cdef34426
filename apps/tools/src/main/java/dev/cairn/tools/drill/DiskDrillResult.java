package dev.cairn.tools.drill;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/// What a disk drill measured, and its verdict.
///
/// @param unit what the throughput counts
/// @param withinSeconds how long the recovery may take
/// @param pendingConfChanges leaders that were evicted with a configuration change pending
/// @param problems client errors, inconsistencies, and parts of the drill that did not happen
public record DiskDrillResult(
    DrillKind kind,
    String unit,
    Throughput throughput,
    int withinSeconds,
    int pendingConfChanges,
    List<String> problems) {
  public boolean passed() {
    return problems.isEmpty()
        && throughput.recoverySeconds().stream().anyMatch(seconds -> seconds <= withinSeconds);
  }

  /// The throughput chart as an SVG document.
  public String svg() {
    return ThroughputChart.svg(title(), throughput);
  }

  String title() {
    return kind.label()
        + ": "
        + unit
        + " per second"
        + (pendingConfChanges > 0 ? ", with a configuration change pending" : "");
  }

  public List<String> lines() {
    var recovery = throughput.recoverySeconds();
    var lines = new ArrayList<String>();
    lines.add("Before the fault: %d %s per second.".formatted(throughput.baseline(), unit));
    lines.add(
        recovery.isPresent()
            ? "80 %% of that was back within %d s (limit: %d s)."
                .formatted(recovery.getAsInt(), withinSeconds)
            : "The throughput did not return to 80 % of that during the fault.");
    if (pendingConfChanges > 0) {
      lines.add("Leaders evicted with a configuration change pending: " + pendingConfChanges + ".");
    }
    lines.addAll(
        problems.isEmpty()
            ? List.of("No client saw an error, the data is consistent, and all replicas are equal.")
            : problems);
    lines.add(passed() ? "Verdict: passed" : "Verdict: FAILED");
    return lines;
  }

  public ObjectNode json() {
    var json =
        JsonNodeFactory.instance
            .objectNode()
            .put("drill", kind.label())
            .put("good", passed())
            .put("unit", unit)
            .put("baseline_per_second", throughput.baseline())
            .put("pending_conf_changes", pendingConfChanges)
            .putNull("recovery_seconds");
    throughput.recoverySeconds().ifPresent(seconds -> json.put("recovery_seconds", seconds));
    throughput.before().forEach(json.putArray("before")::add);
    throughput.during().forEach(json.putArray("during")::add);
    throughput.after().forEach(json.putArray("after")::add);
    problems.forEach(json.putArray("problems")::add);
    return json;
  }
}
