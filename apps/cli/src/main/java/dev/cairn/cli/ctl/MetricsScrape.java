package dev.cairn.cli.ctl;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// One scrape of a process's metrics, keyed by name and labels in Prometheus text format.
///
/// @param nanos the time of the scrape on the local monotonic clock
record MetricsScrape(long nanos, Map<String, Double> samples) {
  private static final String REQUESTS = "tikv_grpc_msg_duration_seconds";
  private static final double NANOS_PER_SECOND = 1e9;

  static MetricsScrape parse(long nanos, String text) {
    var samples = new HashMap<String, Double>();
    for (var line : text.lines().toList()) {
      int blank = line.lastIndexOf(' ');
      if (!line.startsWith("#") && blank > 0) {
        samples.put(line.substring(0, blank), number(line.substring(blank + 1)));
      }
    }
    return new MetricsScrape(nanos, samples);
  }

  private static double number(String text) {
    return switch (text) {
      case "+Inf" -> Double.POSITIVE_INFINITY;
      case "-Inf" -> Double.NEGATIVE_INFINITY;
      default -> Double.parseDouble(text);
    };
  }

  double value(String sample) {
    return samples.getOrDefault(sample, 0.0);
  }

  /// The counter's rate per second since `before`.
  double perSecond(MetricsScrape before, String sample) {
    double seconds = (nanos - before.nanos) / NANOS_PER_SECOND;
    return Math.max(0, value(sample) - before.value(sample)) / seconds;
  }

  /// The request types that the process has served.
  Set<String> requestTypes() {
    var types = new TreeSet<String>();
    var count = REQUESTS + "_count{type=\"";
    for (var sample : samples.keySet()) {
      if (sample.startsWith(count)) {
        types.add(sample.substring(count.length(), sample.length() - 2));
      }
    }
    return types;
  }

  /// The cumulative latency buckets, by upper bound in seconds, of requests of this type since
  /// `before`.
  NavigableMap<Double, Double> latencyBuckets(MetricsScrape before, String type) {
    var buckets = new TreeMap<Double, Double>();
    var bucket = REQUESTS + "_bucket{type=\"" + type + "\",le=\"";
    for (var entry : samples.entrySet()) {
      if (entry.getKey().startsWith(bucket)) {
        var bound = entry.getKey().substring(bucket.length(), entry.getKey().length() - 2);
        buckets.put(number(bound), entry.getValue() - before.value(entry.getKey()));
      }
    }
    return buckets;
  }
}
