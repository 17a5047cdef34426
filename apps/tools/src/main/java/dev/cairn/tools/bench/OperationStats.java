package dev.cairn.tools.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The latencies and failures of one kind of operation over `seconds` of measurement.
public record OperationStats(String name, LatencyRecorder recorder, double seconds) {
  private static final int CAUSES_MAX = 3;
  private static final String HEADER =
      "      operations     per second  mean µs   p50 µs   p99 µs p99.9 µs    max µs  errors";

  /// Formats a table, omitting operations that never ran.
  public static List<String> table(List<OperationStats> all) {
    int width = all.stream().mapToInt(entry -> entry.name.length()).max().orElse(0);
    var lines = new ArrayList<String>();
    lines.add(" ".repeat(Math.max(0, width - 5)) + HEADER);
    for (var entry : all) {
      if (entry.recorder.total().getTotalCount() > 0 || entry.recorder.failureCount() > 0) {
        lines.add(entry.line(Math.max(5, width)));
        for (Map.Entry<String, Long> failure : entry.recorder.failures().entrySet()) {
          lines.add("      " + failure.getValue() + " × " + failure.getKey());
        }
      }
    }
    return lines;
  }

  /// Throws [CairnException] if none of these operations has succeeded.
  public static void requireSuccess(List<OperationStats> all) {
    if (all.stream().allMatch(entry -> entry.recorder.total().getTotalCount() == 0)) {
      var names = all.stream().map(OperationStats::name).collect(Collectors.joining(" or "));
      var causes =
          all.stream()
              .flatMap(entry -> entry.recorder.failures().keySet().stream())
              .distinct()
              .limit(CAUSES_MAX)
              .collect(Collectors.joining("; "));
      throw new CairnException(
          ErrorCode.REQUEST_FAILED,
          "no "
              + names
              + " succeeded during the measurement: "
              + (causes.isEmpty() ? "no response" : causes));
    }
  }

  private String line(int width) {
    var latency = recorder.total();
    return String.format(
        Locale.ROOT,
        "%-" + width + "s %10d %14.0f %8.0f %8d %8d %8d %9d %7d",
        name,
        latency.getTotalCount(),
        perSecond(),
        latency.getMean(),
        latency.getValueAtPercentile(50),
        latency.getValueAtPercentile(99),
        latency.getValueAtPercentile(99.9),
        latency.getMaxValue(),
        recorder.failureCount());
  }

  public double perSecond() {
    return recorder.total().getTotalCount() / seconds;
  }

  public ObjectNode json() {
    var latency = recorder.total();
    var out = JsonNodeFactory.instance.objectNode();
    out.put("operations", latency.getTotalCount()).put("per_second", perSecond());
    out.put("mean_us", latency.getMean());
    out.put("p50_us", latency.getValueAtPercentile(50));
    out.put("p90_us", latency.getValueAtPercentile(90));
    out.put("p99_us", latency.getValueAtPercentile(99));
    out.put("p999_us", latency.getValueAtPercentile(99.9));
    out.put("max_us", latency.getMaxValue());
    var errors = out.putObject("errors");
    recorder.failures().forEach(errors::put);
    return out;
  }
}
