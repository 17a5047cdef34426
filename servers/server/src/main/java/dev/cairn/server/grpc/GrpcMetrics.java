package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.status.RequestFailures;
import dev.cairn.rpc.placement.RequestTotals;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.pd.RequestCounts;
import dev.cairn.server.trace.CompletedRequest;
import dev.cairn.server.trace.ContendedKeys;
import io.grpc.Status;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PessimisticLockRequest;
import org.jspecify.annotations.Nullable;

/// Measures request durations from arrival to response, under TiKV's metric name, and counts
/// failures.
public final class GrpcMetrics {
  private static final double FIRST_BUCKET_SECONDS = RequestTotals.FIRST_BUCKET_SECONDS;
  private static final int BUCKETS = RequestTotals.BUCKETS - 1;
  private static final double NANOS_PER_SECOND = 1e9;

  /// The low bits of the nanosecond clock are random enough to sample by.
  private static final long SAMPLE_MASK = 15;

  private final Clock clock;
  private final CompletedRequest.Listener listener;
  private final Histogram durations;
  private final Histogram stages;
  private final Counter statusFailures;
  private final CommandMetrics commands;
  private final KeyErrorMetrics errors;
  private final RequestFailures failures;
  private final ContendedKeys contendedKeys;
  private final Map<String, Rpc.Kind> kindsByType = new ConcurrentHashMap<>();

  /// Registers the metrics. `listener` is notified of every finished request.
  public GrpcMetrics(
      PrometheusRegistry registry,
      Clock clock,
      CompletedRequest.Listener listener,
      @Nullable AccessControl access) {
    this.failures = new RequestFailures(registry, access);
    this.contendedKeys = new ContendedKeys(clock);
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
    this.statusFailures =
        Counter.builder()
            .name("tikv_grpc_msg_fail_total")
            .help("Requests that ended with a gRPC error or were cancelled, without a response")
            .labelNames("type")
            .withoutExemplars()
            .register(registry);
    this.commands = new CommandMetrics(registry, durations);
    this.errors = new KeyErrorMetrics(registry);
  }

  public RequestFailures failures() {
    return failures;
  }

  public ContendedKeys contendedKeys() {
    return contendedKeys;
  }

  /// The reads and writes answered so far, from the duration histogram.
  public RequestCounts requestCounts() {
    var byType = durations.collect().getDataPoints();
    return new RequestCounts(sumBuckets(byType, Rpc.Kind.READ), sumBuckets(byType, Rpc.Kind.WRITE));
  }

  private List<Long> sumBuckets(List<HistogramDataPointSnapshot> byType, Rpc.Kind kind) {
    var sums = new long[RequestTotals.BUCKETS];
    for (var point : byType) {
      if (kindsByType.get(point.getLabels().get("type")) == kind) {
        for (int i = 0; i < sums.length; i++) {
          sums[i] += point.getClassicBuckets().getCount(i);
        }
      }
    }
    return Arrays.stream(sums).boxed().toList();
  }

  Timer timer(String type, Rpc<?, ?, ?> rpc, Message emptyResponse) {
    kindsByType.put(type, rpc.kind());
    statusFailures.initLabelValues(type);
    failures.nameRoute(
        rpc.method().getService().getFullName() + "/" + rpc.method().getName(), type);
    return new Timer(
        type, rpc.kind(), durations.labelValues(type), new FailureReader(emptyResponse), this);
  }

  /// Measures one request type. Thread-safe.
  record Timer(
      String type,
      Rpc.Kind kind,
      DistributionDataPoint seconds,
      FailureReader reader,
      GrpcMetrics metrics) {
    TimeDetails start() {
      return new TimeDetails(metrics.clock);
    }

    void countFailure(Status.Code code) {
      metrics.failures.count(type, code);
      metrics.statusFailures.labelValues(type).inc();
    }

    /// Returns whether the request was refused or not served.
    boolean countIfFailed(String client, Context context, Message response) {
      var failure = reader.read(response);
      if (failure != null) {
        metrics.failures.count(type, failure.kind(), failure.reason());
        metrics.commands.onFailure(type, kind, failure.reason());
        if (!failure.key().isEmpty()) {
          metrics.contendedKeys.record(failure.key(), context.getRegionId(), client);
        }
      }
      return failure != null && failure.kind() == RequestFailures.Kind.ERROR;
    }

    void onResponse(
        String client,
        Message request,
        Context context,
        TimeDetails stages,
        List<KeyError> keyErrors) {
      long now = metrics.clock.monotonicNanos();
      seconds.observe((now - stages.arrived()) / NANOS_PER_SECOND);
      metrics.errors.count(keyErrors);
      // In a queue for a lock, most requests succeed.
      if (request instanceof PessimisticLockRequest lock
          && lock.getMutationsCount() == 1
          && keyErrors.isEmpty()
          && !stages.blocked().isZero()) {
        metrics.contendedKeys.record(lock.getMutations(0).getKey(), context.getRegionId(), client);
      }
      if ((now & SAMPLE_MASK) == 0) {
        metrics.observeStages(stages, now);
      }
      metrics.listener.onCompleted(
          new CompletedRequest(type, client, request, context, stages, now));
    }
  }

  private void observeStages(TimeDetails request, long now) {
    for (var stage : request.until(now)) {
      stages.labelValues(stage.name()).observe((stage.to() - stage.from()) / NANOS_PER_SECOND);
    }
  }
}
