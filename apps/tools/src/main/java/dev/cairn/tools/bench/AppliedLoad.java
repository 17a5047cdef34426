package dev.cairn.tools.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;

/// How a raw benchmark sent its requests.
public sealed interface AppliedLoad {
  /// A phrase for the report's first line.
  String describe();

  /// Adds its fields to the report.
  void addTo(ObjectNode report);

  /// The load of a [ClosedLoopDriver].
  record ClosedLoop(int callers) implements AppliedLoad {
    @Override
    public String describe() {
      return callers + " callers";
    }

    @Override
    public void addTo(ObjectNode report) {
      report.put("callers", callers);
    }
  }

  /// The load of an [OpenLoopDriver].
  ///
  /// @param rate the requests per second that were asked for
  /// @param offeredPerSecond those that were sent
  record OpenLoop(int rate, double offeredPerSecond) implements AppliedLoad {
    @Override
    public String describe() {
      return String.format(Locale.ROOT, "offered %.0f of %d requests/s", offeredPerSecond, rate);
    }

    @Override
    public void addTo(ObjectNode report) {
      report.put("rate", rate).put("offered_per_second", offeredPerSecond);
    }
  }
}
