package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MetricsScrapeTest {
  private static final String BEFORE =
      """
      # TYPE tikv_grpc_msg_duration_seconds histogram
      tikv_grpc_msg_duration_seconds_bucket{type="raw_put",le="0.001"} 10
      tikv_grpc_msg_duration_seconds_bucket{type="raw_put",le="0.002"} 10
      tikv_grpc_msg_duration_seconds_bucket{type="raw_put",le="+Inf"} 10
      tikv_grpc_msg_duration_seconds_count{type="raw_put"} 10
      process_cpu_seconds_total 4.5
      """;
  private static final String AFTER =
      """
      tikv_grpc_msg_duration_seconds_bucket{type="raw_put",le="0.001"} 100
      tikv_grpc_msg_duration_seconds_bucket{type="raw_put",le="0.002"} 109
      tikv_grpc_msg_duration_seconds_bucket{type="raw_put",le="+Inf"} 110
      tikv_grpc_msg_duration_seconds_count{type="raw_put"} 110
      process_cpu_seconds_total 5.5
      """;

  private final MetricsScrape before = MetricsScrape.parse(0, BEFORE);
  private final MetricsScrape after = MetricsScrape.parse(2_000_000_000, AFTER);

  @Test
  void countersBecomeRates() {
    assertThat(after.perSecond(before, "process_cpu_seconds_total")).isEqualTo(0.5);
    assertThat(after.perSecond(before, "unknown")).isZero();
    assertThat(after.requestTypes()).containsExactly("raw_put");
  }

  @Test
  void bucketDeltasBecomeQuantiles() {
    var latencies = new LatencyHistogram();
    latencies.add(after.latencyBuckets(before, "raw_put"));
    assertThat(latencies.count()).isEqualTo(100);
    assertThat(latencies.quantile(0.5)).isEqualTo(0.001);
    assertThat(latencies.quantile(0.99)).isEqualTo(0.002);
    assertThat(latencies.quantile(1)).isInfinite();
    assertThat(new LatencyHistogram().quantile(0.5)).isZero();
  }
}
