package dev.cairn.gateway.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OtlpReadingsTest {
  @Test
  void bucketsAccumulateAndADeltaIsRejectedAlone() {
    var request = ExportMetricsServiceRequest.newBuilder();
    var resource = request.addResourceMetricsBuilder();
    resource
        .getResourceBuilder()
        .addAttributesBuilder()
        .setKey("id")
        .getValueBuilder()
        .setIntValue(7);
    var scope = resource.addScopeMetricsBuilder();
    scope
        .addMetricsBuilder()
        .setName("delta")
        .getSumBuilder()
        .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)
        .addDataPointsBuilder()
        .setTimeUnixNano(1);
    scope
        .addMetricsBuilder()
        .setName("a.b")
        .getHistogramBuilder()
        .addDataPointsBuilder()
        .setTimeUnixNano(1)
        .setCount(5)
        .setSum(9)
        .addExplicitBounds(1)
        .addBucketCounts(2)
        .addBucketCounts(3);

    var converted = new OtlpReadings(request.build(), List.of("id"), Instant.now());

    assertThat(converted.rejected().getErrorMessage()).contains("delta temporality");
    assertThat(converted.readings().getFirst().values())
        .map(value -> value.series().name() + value.series().labels() + value.number())
        .containsExactly(
            "a_b_count{}5.0", "a_b_sum{}9.0", "a_b_bucket{le=1.0}2.0", "a_b_bucket{le=+Inf}5.0");
    assertThat(
            new OtlpReadings(request.build(), List.of("other"), Instant.now())
                .rejected()
                .getRejectedDataPoints())
        .isEqualTo(2);
  }
}
