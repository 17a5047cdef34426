package dev.cairn.benchmarks.throughput;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;

/// Draws the median rates as bars, with a line from the lowest to the highest. Each workload has
/// its own scale. A baseline build and the null server are left out, as the chart is for the
/// manual.
final class BarChart {
  private static final int WIDTH = 720;
  private static final int LEFT = 90;
  private static final int BAR_LENGTH = 520;
  private static final int ROW = 20;

  private BarChart() {}

  static String svg(Results results) {
    var body = new StringBuilder();
    int y = 0;
    for (var workload : results.byWorkload().entrySet()) {
      y += ROW + ROW / 2;
      body.append(
          String.format(
              Locale.ROOT,
              "<text x='10' y='%d' font-weight='bold'>%s</text>\n",
              y - 6,
              workload.getKey()));
      var systems = new LinkedHashMap<>(workload.getValue());
      systems.keySet().removeAll(List.of(Results.BASELINE, Results.NULL_SERVER));
      double highest =
          systems.values().stream().mapToDouble(Results.Series::highestRate).max().orElse(0);
      for (var system : systems.entrySet()) {
        body.append(bar(system.getKey(), system.getValue(), BAR_LENGTH / highest, y));
        y += ROW;
      }
    }
    return String.format(
        Locale.ROOT,
        """
        <svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='13'>
        <rect width='100%%' height='100%%' fill='white'/>
        %s</svg>
        """,
        WIDTH,
        y + ROW / 2,
        body);
  }

  private static String bar(String system, Results.Series series, double scale, int y) {
    double high = LEFT + series.highestRate() * scale;
    return String.format(Locale.ROOT, "<text x='20' y='%d'>%s</text>", y + 13, system)
        + String.format(
            Locale.ROOT,
            "<rect x='%d' y='%d' width='%.1f' height='16' fill='%s'/>",
            LEFT,
            y,
            series.rate() * scale,
            system.equals(Results.CAIRN) ? "#4c8fd6" : "#b8bec6")
        + String.format(
            Locale.ROOT,
            "<path d='M%.1f %d H%.1f' stroke='black'/>",
            LEFT + series.lowestRate() * scale,
            y + 8,
            high)
        + String.format(
            Locale.ROOT, "<text x='%.1f' y='%d'>%,.0f/s</text>\n", high + 6, y + 13, series.rate());
  }
}
