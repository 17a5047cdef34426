package dev.cairn.tools.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/// The results of a [DashboardBenchmark].
///
/// @param historyBytes PD's estimate; empty if no member reported it
public record DashboardReport(List<PageTimes> pages, OptionalLong historyBytes) {
  private static final String ROW = "%-14s %6s %9s %10s %9s %7s";
  private static final double BYTES_PER_MIB = 1 << 20;

  /// The loads of one page.
  ///
  /// @param millis the time of each successful load, in order
  public record PageTimes(String name, List<Double> millis, int errors) {
    public PageTimes {
      millis = List.copyOf(millis);
    }

    double median() {
      var sorted = millis.stream().sorted().toList();
      return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
  }

  /// One line per page, and one for the history.
  public List<String> table() {
    var lines = new ArrayList<String>();
    lines.add(
        ROW.formatted("dashboard page", "loads", "first ms", "median ms", "max ms", "errors"));
    for (var page : pages) {
      var millis = page.millis();
      lines.add(
          ROW.formatted(
              page.name(),
              millis.size(),
              millis.isEmpty() ? "-" : decimal(millis.getFirst()),
              millis.isEmpty() ? "-" : decimal(page.median()),
              millis.isEmpty() ? "-" : decimal(Collections.max(millis)),
              page.errors()));
    }
    lines.add(
        historyBytes.isPresent()
            ? "history: " + decimal(historyBytes.getAsLong() / BYTES_PER_MIB) + " MiB"
            : "history: PD did not report its size");
    return lines;
  }

  /// The same figures as JSON. Unknown ones are left out.
  public ObjectNode json() {
    var out = JsonNodeFactory.instance.objectNode();
    var byName = out.putObject("pages");
    for (var page : pages) {
      var times = byName.putObject(page.name());
      times.put("loads", page.millis().size()).put("errors", page.errors());
      if (!page.millis().isEmpty()) {
        times.put("first_ms", page.millis().getFirst()).put("median_ms", page.median());
        times.put("max_ms", Collections.max(page.millis()));
      }
    }
    historyBytes.ifPresent(bytes -> out.put("history_bytes", bytes));
    return out;
  }

  private static String decimal(double value) {
    return String.format(Locale.ROOT, "%.1f", value);
  }
}
