package dev.cairn.gateway.otlp;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Problem.Reason;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import dev.cairn.gateway.storage.Content;
import dev.cairn.gateway.storage.DataPoint;
import dev.cairn.gateway.storage.Rejections;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.DataPointFlags;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Converts one OTLP export. A data point that cannot be converted is rejected, and the rest kept.
final class OtlpReadings {
  /// Keeps a raw value of the history below 4 MiB, whatever its labels.
  private static final int READING_VALUES_MAX = 500;

  private static final int QUOTED_NAME_MAX = 100;
  private static final String COUNT = "_count";

  private final GatewayConfig.Otlp config;
  private final Instant now;
  private final Map<Moment, DataPoint> points = new LinkedHashMap<>();
  private final Map<Series, Origin> origins = new HashMap<>();
  private final Rejections rejections = new Rejections();
  private int valueCount;

  /// A data point of any type.
  ///
  /// @param suffix that of its first series, which identifies the stream
  /// @param size the most series that it has
  private record Point(
      long nanos,
      int flags,
      List<KeyValue> attributes,
      String suffix,
      int size,
      Supplier<List<Part>> parts) {
    boolean isEnd() {
      return (flags & DataPointFlags.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK_VALUE) != 0;
    }
  }

  /// One series of a point. `bound` is empty unless it is a bucket.
  private record Part(String suffix, String bound, double number) {}

  /// What tells streams apart in OTLP, and may be lost in their series.
  private record Origin(String name, String unit, Metric.DataCase type, long attributes) {}

  private record Moment(long stream, long nanos) {}

  private record DeviceTime(String device, long nanos) {}

  private OtlpReadings(GatewayConfig.Otlp config, Instant now) {
    this.config = config;
    this.now = now;
  }

  static Content.Points convert(
      ExportMetricsServiceRequest request, GatewayConfig.Otlp config, Instant now) {
    var export = new OtlpReadings(config, now);
    for (var resource : request.getResourceMetricsList()) {
      var attributes = resource.getResource().getAttributesList();
      var device = Attributes.device(attributes, config.deviceAttributes());
      var resourceLabels = Attributes.ofResource(attributes);
      for (var scope : resource.getScopeMetricsList()) {
        var labels = Attributes.ofScope(resourceLabels, scope.getScope());
        for (var metric : scope.getMetricsList()) {
          points(metric).forEach(point -> export.addOrReject(device, labels, metric, point));
        }
      }
    }
    return new Content.Points(
        List.copyOf(export.points.values()), export.history(), export.rejections);
  }

  private List<Reading> history() {
    var values = new LinkedHashMap<DeviceTime, List<Reading.Value>>();
    for (var point : points.values()) {
      values
          .computeIfAbsent(new DeviceTime(point.device(), point.nanos()), _ -> new ArrayList<>())
          .addAll(point.values());
    }
    var history = new ArrayList<Reading>();
    values.forEach((key, all) ->
        Lists.partition(all, READING_VALUES_MAX)
            .forEach(some -> history.add(Reading.of(key.device, key.nanos, some))));
    return history;
  }

  private void addOrReject(String device, Map<String, String> scope, Metric metric, Point point) {
    if (Reading.isInFuture(point.nanos, now)) {
      reject(Reason.FUTURE, metric, "a point's time is in the future");
    } else if (valueCount + (point.isEnd() ? 1 : point.size) > config.maxExportValues()) {
      reject(
          Reason.OVERSIZED,
          metric,
          "the export exceeds otlp.max-export-values = " + config.maxExportValues());
    } else {
      try {
        add(device, scope, metric, point);
      } catch (IllegalArgumentException e) {
        reject(Reason.UNDECODABLE, metric, String.valueOf(e.getMessage()));
      }
    }
  }

  private void reject(Reason reason, Metric metric, String detail) {
    rejections.add(
        new Problem(
            reason, Ascii.truncate(metric.getName(), QUOTED_NAME_MAX, "...") + ": " + detail));
  }

  private void add(String device, Map<String, String> scope, Metric metric, Point point) {
    checkArgument(!device.isEmpty(), "the resource has none of otlp.device-attributes");
    Reading.checkDevice(device);
    checkArgument(point.nanos > 0, "a point has no valid time");
    checkArgument(
        !isDelta(metric), "delta temporality is not supported; export cumulative metrics");
    var name = Series.sanitize(metric.getName());
    var first = new Series(name + point.suffix, Attributes.ofPoint(scope, point.attributes));
    var values =
        (point.isEnd() ? List.<Part>of() : point.parts.get())
            .stream().map(part -> value(name, first.labels(), part)).toList();
    var series =
        point.isEnd() ? List.of(first) : values.stream().map(Reading.Value::series).toList();
    var origin =
        new Origin(
            metric.getName(),
            metric.getUnit(),
            metric.getDataCase(),
            Attributes.hash(point.attributes));
    checkArgument(
        series.stream().allMatch(each -> origins.getOrDefault(each, origin).equals(origin)),
        "an earlier point with another name, unit, type or attributes has the same series; rename one of them");
    long stream = Hashing.murmur3_128().hashUnencodedChars(first.format(device)).asLong();
    var converted = new DataPoint(device, stream, point.nanos, values);
    var earlier = points.putIfAbsent(new Moment(stream, point.nanos), converted);
    checkArgument(
        earlier == null || earlier.equals(converted),
        "two points have the same series and time, but different values");
    series.forEach(each -> origins.put(each, origin));
    valueCount += series.size();
  }

  private static Reading.Value value(String name, Map<String, String> labels, Part part) {
    if (part.bound.isEmpty()) {
      return new Reading.Value(new Series(name + part.suffix, labels), part.number);
    }
    var withBound = new HashMap<>(labels);
    checkArgument(withBound.put("le", part.bound) == null, "a histogram has the attribute le");
    return new Reading.Value(new Series(name + part.suffix, withBound), part.number);
  }

  private static boolean isDelta(Metric metric) {
    return List.of(
            metric.getSum().getAggregationTemporality(),
            metric.getHistogram().getAggregationTemporality(),
            metric.getExponentialHistogram().getAggregationTemporality())
        .contains(AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA);
  }

  private static Stream<Point> points(Metric metric) {
    return switch (metric.getDataCase()) {
      case GAUGE -> metric.getGauge().getDataPointsList().stream().map(point -> number(point, ""));
      case SUM -> {
        boolean needsTotal =
            metric.getSum().getIsMonotonic()
                && Stream.of("_total", ".total").noneMatch(metric.getName()::endsWith);
        yield metric.getSum().getDataPointsList().stream()
            .map(point -> number(point, needsTotal ? "_total" : ""));
      }
      case HISTOGRAM ->
          metric.getHistogram().getDataPointsList().stream()
              .map(point ->
                  new Point(
                      point.getTimeUnixNano(),
                      point.getFlags(),
                      point.getAttributesList(),
                      COUNT,
                      2 + point.getBucketCountsCount(),
                      () -> buckets(point)));
      case EXPONENTIAL_HISTOGRAM ->
          metric.getExponentialHistogram().getDataPointsList().stream()
              .map(point ->
                  new Point(
                      point.getTimeUnixNano(),
                      point.getFlags(),
                      point.getAttributesList(),
                      COUNT,
                      2,
                      () -> totals(point.getCount(), point.hasSum(), point.getSum())));
      case SUMMARY ->
          metric.getSummary().getDataPointsList().stream()
              .map(point ->
                  new Point(
                      point.getTimeUnixNano(),
                      point.getFlags(),
                      point.getAttributesList(),
                      COUNT,
                      2,
                      () -> totals(point.getCount(), true, point.getSum())));
      case DATA_NOT_SET -> Stream.empty();
    };
  }

  private static Point number(NumberDataPoint point, String suffix) {
    return new Point(
        point.getTimeUnixNano(),
        point.getFlags(),
        point.getAttributesList(),
        suffix,
        1,
        () -> {
          checkArgument(point.hasAsInt() || point.hasAsDouble(), "a point has no value");
          double number = point.hasAsInt() ? (double) point.getAsInt() : point.getAsDouble();
          return List.of(new Part(suffix, "", number));
        });
  }

  private static List<Part> totals(long count, boolean hasSum, double sum) {
    var counted = new Part(COUNT, "", (double) count);
    return hasSum ? List.of(counted, new Part("_sum", "", sum)) : List.of(counted);
  }

  private static List<Part> buckets(HistogramDataPoint point) {
    int bounds = point.getExplicitBoundsCount();
    checkArgument(
        bounds == Math.max(0, point.getBucketCountsCount() - 1),
        "the buckets do not fit their bounds");
    for (int i = 1; i < bounds; i++) {
      checkArgument(
          point.getExplicitBounds(i - 1) < point.getExplicitBounds(i),
          "the bounds of the buckets do not increase");
    }
    var parts = new ArrayList<>(totals(point.getCount(), point.hasSum(), point.getSum()));
    long cumulative = 0;
    for (int i = 0; i < point.getBucketCountsCount(); i++) {
      cumulative += point.getBucketCounts(i);
      var bound = i < bounds ? Double.toString(point.getExplicitBounds(i)) : "+Inf";
      parts.add(new Part("_bucket", bound, (double) cumulative));
    }
    return parts;
  }
}
