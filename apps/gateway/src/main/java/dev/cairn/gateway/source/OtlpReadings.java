package dev.cairn.gateway.source;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import com.google.protobuf.TextFormat;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsPartialSuccess;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.DataPointFlags;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Converts one OTLP export. A data point that cannot be converted is rejected, and the rest kept.
final class OtlpReadings {
  private static final int VALUES_MAX = 10_000;

  private final List<Reading> readings = new ArrayList<>();
  private final Map<Long, List<Reading.Value>> valuesByTime = new TreeMap<>();
  private final ExportMetricsPartialSuccess.Builder rejected =
      ExportMetricsPartialSuccess.newBuilder();
  private final Instant now;
  private int valueCount;

  /// A data point of any type.
  private record Point(
      long nanos, int flags, List<KeyValue> attributes, Supplier<List<Part>> parts) {}

  /// One series of a point.
  private record Part(String suffix, Map<String, String> labels, double number) {}

  OtlpReadings(ExportMetricsServiceRequest request, List<String> deviceAttributes, Instant now) {
    this.now = now;
    for (var resource : request.getResourceMetricsList()) {
      var device =
          deviceAttributes.stream()
              .flatMap(name ->
                  resource.getResource().getAttributesList().stream()
                      .filter(attribute -> attribute.getKey().equals(name)))
              .map(attribute -> text(attribute.getValue()))
              .findFirst()
              .orElse("");
      resource
          .getScopeMetricsList()
          .forEach(scope ->
              scope
                  .getMetricsList()
                  .forEach(metric -> points(metric).forEach(point -> add(device, metric, point))));
      valuesByTime.forEach((nanos, values) ->
          Lists.partition(values, Reading.VALUES_MAX)
              .forEach(some -> readings.add(Reading.of(device, nanos, some))));
      valuesByTime.clear();
    }
  }

  List<Reading> readings() {
    return readings;
  }

  ExportMetricsPartialSuccess rejected() {
    return rejected.build();
  }

  private void add(String device, Metric metric, Point point) {
    try {
      checkArgument(!device.isEmpty(), "the resource has none of otlp.device-attributes");
      Reading.checkDevice(device);
      checkArgument(point.nanos > 0, "a point has no valid time");
      checkArgument(!Reading.isInFuture(point.nanos, now), "a point's time is in the future");
      checkArgument(
          !isDelta(metric), "delta temporality is not supported; export cumulative metrics");
      var parts = point.parts.get();
      checkArgument(
          valueCount + parts.size() <= VALUES_MAX, "an export may have %s values", VALUES_MAX);
      boolean isAbsent =
          (point.flags & DataPointFlags.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK_VALUE) != 0;
      var values =
          parts.stream()
              .map(part ->
                  new Reading.Value(
                      new Series(
                          Series.sanitize(metric.getName()) + part.suffix, labels(point, part)),
                      isAbsent ? Double.NaN : part.number))
              .toList();
      valuesByTime.computeIfAbsent(point.nanos, _ -> new ArrayList<>()).addAll(values);
      valueCount += values.size();
    } catch (IllegalArgumentException e) {
      if (rejected.getRejectedDataPoints() == 0) {
        rejected.setErrorMessage(metric.getName() + ": " + e.getMessage());
      }
      rejected.setRejectedDataPoints(rejected.getRejectedDataPoints() + 1);
    }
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
      case SUM ->
          metric.getSum().getDataPointsList().stream()
              .map(point ->
                  number(
                      point,
                      metric.getSum().getIsMonotonic()
                              && Stream.of("_total", ".total").noneMatch(metric.getName()::endsWith)
                          ? "_total"
                          : ""));
      case HISTOGRAM ->
          metric.getHistogram().getDataPointsList().stream()
              .map(point ->
                  new Point(
                      point.getTimeUnixNano(),
                      point.getFlags(),
                      point.getAttributesList(),
                      () -> buckets(point)));
      case EXPONENTIAL_HISTOGRAM ->
          metric.getExponentialHistogram().getDataPointsList().stream()
              .map(point ->
                  new Point(
                      point.getTimeUnixNano(),
                      point.getFlags(),
                      point.getAttributesList(),
                      () ->
                          totals(point.getCount(), point.hasSum() ? point.getSum() : Double.NaN)));
      case SUMMARY ->
          metric.getSummary().getDataPointsList().stream()
              .map(point ->
                  new Point(
                      point.getTimeUnixNano(),
                      point.getFlags(),
                      point.getAttributesList(),
                      () -> totals(point.getCount(), point.getSum())));
      case DATA_NOT_SET -> Stream.empty();
    };
  }

  private static Point number(NumberDataPoint point, String suffix) {
    double number =
        switch (point.getValueCase()) {
          case AS_INT -> (double) point.getAsInt();
          case AS_DOUBLE -> point.getAsDouble();
          case VALUE_NOT_SET -> Double.NaN;
        };
    return new Point(
        point.getTimeUnixNano(),
        point.getFlags(),
        point.getAttributesList(),
        () -> List.of(new Part(suffix, Map.of(), number)));
  }

  private static List<Part> totals(long count, double sum) {
    return List.of(new Part("_count", Map.of(), (double) count), new Part("_sum", Map.of(), sum));
  }

  private static List<Part> buckets(HistogramDataPoint point) {
    int bounds = point.getExplicitBoundsCount();
    checkArgument(
        bounds == Math.max(0, point.getBucketCountsCount() - 1),
        "the buckets do not fit their bounds");
    var parts =
        new ArrayList<>(totals(point.getCount(), point.hasSum() ? point.getSum() : Double.NaN));
    long cumulative = 0;
    for (int i = 0; i < point.getBucketCountsCount(); i++) {
      cumulative += point.getBucketCounts(i);
      parts.add(
          new Part(
              "_bucket",
              Map.of("le", i < bounds ? Double.toString(point.getExplicitBounds(i)) : "+Inf"),
              (double) cumulative));
    }
    return parts;
  }

  private static Map<String, String> labels(Point point, Part part) {
    var labels = new HashMap<>(part.labels);
    for (var attribute : point.attributes) {
      var name =
          attribute.getKey().equals(Series.DEVICE)
              ? "exported_device"
              : Series.sanitize(attribute.getKey());
      checkArgument(
          labels.put(name, text(attribute.getValue())) == null,
          "two attributes become the label %s",
          name);
    }
    return labels;
  }

  private static String text(AnyValue value) {
    return switch (value.getValueCase()) {
      case STRING_VALUE -> value.getStringValue();
      case BOOL_VALUE -> Boolean.toString(value.getBoolValue());
      case INT_VALUE -> Long.toString(value.getIntValue());
      case DOUBLE_VALUE -> Double.toString(value.getDoubleValue());
      default -> TextFormat.printer().emittingSingleLine(true).printToString(value).strip();
    };
  }
}
