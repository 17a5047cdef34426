package dev.cairn.server.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Stages;
import dev.cairn.server.trace.CompletedRequest;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import kvproto.kvrpcpb.Context;

/// Measures request durations from arrival to response, under TiKV's metric name.
public final class GrpcMetrics {
  private static final double FIRST_BUCKET_SECONDS = 0.00005;
  private static final int BUCKETS = 22;
  private static final double NANOS_PER_SECOND = 1e9;

  /// The low bits of the nanosecond clock are random enough to sample by.
  private static final long SAMPLE_MASK = 15;

  private final Clock clock;
  private final CompletedRequest.Listener listener;
  private final Histogram durations;
  private final Histogram stages;
  private final KeyErrorMetrics errors;

  /// Registers the metrics. `listener` is notified of every finished request.
  public GrpcMetrics(PrometheusRegistry registry, Clock clock, CompletedRequest.Listener listener) {
    this.clock = clock;
    this.listener = listener;
    this.durations =
        Histogram.builder()
            .name("tikv_grpc_msg_duration_seconds")
            .help("Time from a request's arrival to its response")
            .labelNames("type")
            .classicOnly()
            .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
            .register(registry);
    this.stages =
        Histogram.builder()
            .name("cairn_request_stage_duration_seconds")
            .help("Time spent in each stage of a request, sampled from one request in 16")
            .labelNames("stage")
            .withoutExemplars()
            .classicOnly()
            .classicExponentialUpperBounds(FIRST_BUCKET_SECONDS, 2, BUCKETS)
            .register(registry);
    this.errors = new KeyErrorMetrics(registry);
  }

  Timer timer(String type) {
    return new Timer(type, durations.labelValues(type), this);
  }

  /// Measures one request type. Thread-safe.
  record Timer(String type, DistributionDataPoint seconds, GrpcMetrics metrics) {
    Stages start() {
      return new Stages(metrics.clock);
    }

    void onResponse(Context context, Stages stages, Object response) {
      long now = metrics.clock.monotonicNanos();
      seconds.observe((now - stages.arrived()) / NANOS_PER_SECOND);
      metrics.errors.onResponse(response);
      if ((now & SAMPLE_MASK) == 0) {
        metrics.observeStages(stages, now);
      }
      metrics.listener.onCompleted(new CompletedRequest(type, context, stages, now));
    }
  }

  private void observeStages(Stages request, long now) {
    for (var stage : request.until(now)) {
      stages.labelValues(stage.name()).observe((stage.to() - stage.from()) / NANOS_PER_SECOND);
    }
  }
}
