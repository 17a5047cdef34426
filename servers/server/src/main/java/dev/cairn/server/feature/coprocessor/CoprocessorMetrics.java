package dev.cairn.server.feature.coprocessor;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.coprocessor.Coprocessor;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import kvproto.tipb.AnalyzeReq;
import kvproto.tipb.AnalyzeType;

/// Measures how long Coprocessor requests wait, under TiKV's name and label values. Thread-safe.
final class CoprocessorMetrics {
  private static final double FIRST_BUCKET_SECONDS = 0.00005;
  private static final int BUCKETS = 22;
  private static final double NANOS_PER_SECOND = 1e9;

  /// TiDB's keys begin with `t`, an id of eight bytes, and `_r` for a row or `_i` for an index.
  private static final int KEY_KIND_OFFSET = 10;

  private final Histogram waits;

  CoprocessorMetrics(PrometheusRegistry registry) {
    waits =
        Histogram.builder()
            .name("tikv_coprocessor_request_wait_seconds")
            .help("Time from a Coprocessor request's arrival until it begins to run")
            .labelNames("req", "type")
            .withoutExemplars()
            .classicOnly()
            .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
            .register(registry);
  }

  void onStarted(CoprocessorQuery query, long nowNanos) {
    waits
        .labelValues(kind(query), "all")
        .observe((nowNanos - query.arrivedNanos()) / NANOS_PER_SECOND);
  }

  private static String kind(CoprocessorQuery query) {
    byte[] key = query.ranges().getFirst().start().bytes();
    boolean isIndex = key.length > KEY_KIND_OFFSET && key[KEY_KIND_OFFSET] == 'i';
    long type = query.request().getTp();
    if (type == Coprocessor.ANALYZE) {
      return isIndex ? "analyze_index" : analyzeKind(query);
    }
    if (type == Coprocessor.CHECKSUM) {
      return isIndex ? "checksum_index" : "checksum_table";
    }
    return isIndex ? "index" : "select";
  }

  private static String analyzeKind(CoprocessorQuery query) {
    try {
      var type = AnalyzeReq.parseFrom(query.request().getData()).getTp();
      return type == AnalyzeType.TypeFullSampling ? "analyze_full_sampling" : "analyze_table";
    } catch (InvalidProtocolBufferException _) {
      // The task reports the malformed request.
      return "analyze_table";
    }
  }
}
