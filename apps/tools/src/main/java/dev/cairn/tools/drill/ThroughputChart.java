package dev.cairn.tools.drill;

import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// Draws throughput: as text while a drill runs, and as SVG at its end.
final class ThroughputChart {
  private static final int BAR_COLUMNS = 50;
  private static final int LEFT = 70;
  private static final int TOP = 40;
  private static final int WIDTH = 700;
  private static final int HEIGHT = 220;
  private static final int GRID_LINES = 4;

  private final Throughput throughput;
  private final List<Long> rates;
  private final long gridStep;
  private final StringBuilder svg = new StringBuilder();

  private ThroughputChart(Throughput throughput) {
    this.throughput = throughput;
    this.rates = throughput.all();
    double step = Math.max(1, 1.1 * Collections.max(rates) / GRID_LINES);
    double magnitude = Math.pow(10, Math.floor(Math.log10(step)));
    this.gridStep = (long) (Math.ceil(step / magnitude) * magnitude);
  }

  /// One line of the live chart; a rate of `scale` fills the bar.
  static String line(int second, long rate, long scale) {
    int length = Math.clamp(rate * BAR_COLUMNS / Math.max(1, scale), 0, BAR_COLUMNS);
    return String.format(
        Locale.ROOT,
        "%4d s %,7d/s |%s%s|",
        second,
        rate,
        "#".repeat(length),
        " ".repeat(BAR_COLUMNS - length));
  }

  static String svg(String title, Throughput throughput) {
    return new ThroughputChart(throughput).draw(title.replace("&", "&amp;").replace("<", "&lt;"));
  }

  private String draw(String title) {
    add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 800 310' font-family='sans-serif' font-size='12'>");
    add("<title>%s</title><rect width='800' height='310' fill='white'/>", title);
    add("<text x='%d' y='24' font-size='15'>%s</text>", LEFT, title);
    add(
        "<rect x='%.1f' y='%d' width='%.1f' height='%d' fill='#fde7e4'/>",
        x(0), TOP, x(throughput.during().size()) - x(0), HEIGHT);
    drawAxes();
    add(
        "<path d='M%d %.1fh%d' stroke='#555' stroke-dasharray='5 4'/>",
        LEFT, y(throughput.baseline() * Throughput.RECOVERED_SHARE), WIDTH);
    add(
        "<path fill='none' stroke='#1f5fa8' stroke-width='2' d='M%d %.1f",
        LEFT, y(rates.getFirst().doubleValue()));
    for (int i = 0; i < rates.size(); i++) {
      add("V%.1fH%.1f", y(rates.get(i).doubleValue()), x(i + 1 - throughput.before().size()));
    }
    add("'/></svg>");
    return svg.toString();
  }

  private void drawAxes() {
    for (long rate = 0; rate <= GRID_LINES * gridStep; rate += gridStep) {
      double y = y((double) rate);
      add("<path d='M%d %.1fh%d' stroke='#ccc'/>", LEFT, y, WIDTH);
      add("<text x='%d' y='%.1f' text-anchor='end'>%,d</text>", LEFT - 8, y + 4, rate);
    }
    int step = 5 * (1 + rates.size() / 75);
    int first = -throughput.before().size();
    for (int second = first / step * step; second <= first + rates.size(); second += step) {
      add("<text x='%.1f' y='278' text-anchor='middle'>%d</text>", x(second), second);
    }
    add(
        "<text x='%d' y='300'>Seconds since the fault (shaded). Dashed: %.0f %% of the median before it.</text>",
        LEFT, 100 * Throughput.RECOVERED_SHARE);
  }

  private double x(int second) {
    return LEFT + (double) WIDTH * (second + throughput.before().size()) / rates.size();
  }

  private double y(double rate) {
    return TOP + HEIGHT - HEIGHT * rate / (double) (GRID_LINES * gridStep);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
