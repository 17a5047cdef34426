package dev.cairn.server.trace;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.RandomSource;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/// Exports requests as OpenTelemetry traces with one span per stage: all slow requests, those that
/// the client traces, and a sample of the rest.
///
/// A client names its trace in `kvrpcpb.Context`: `trace_id` holds the 16-byte W3C trace id, and
/// the first remote parent span holds the caller's span id. Thread-safe.
public final class RequestTracer implements CompletedRequest.Listener {
  private static final int TRACE_ID_BYTES = 16;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final AttributeKey<Long> REGION = AttributeKey.longKey("cairn.region");
  private static final AttributeKey<String> SOURCE = AttributeKey.stringKey("cairn.source");

  private final Tracer tracer;
  private final SlowLog slowLog;
  private final DoubleSupplier ratio;
  private final Clock clock;
  private final RandomSource random;

  /// The caller keeps ownership of `exporter`.
  ///
  /// @param slowLog decides which requests are slow
  /// @param ratio the share of other requests to export, 0 to 1; may change at any time
  public RequestTracer(
      OtlpTraceExporter exporter,
      SlowLog slowLog,
      DoubleSupplier ratio,
      Clock clock,
      RandomSource random) {
    this.tracer = exporter.tracer();
    this.slowLog = slowLog;
    this.ratio = ratio;
    this.clock = clock;
    this.random = random;
  }

  @Override
  public void onCompleted(CompletedRequest request) {
    boolean isTraced = request.context().getTraceContext().getRemoteParentSpansCount() > 0;
    if (isTraced || slowLog.isSlow(request) || isSampled()) {
      export(request);
    }
  }

  private boolean isSampled() {
    double share = ratio.getAsDouble();
    return share > 0 && random.nextInt(Integer.MAX_VALUE) < share * Integer.MAX_VALUE;
  }

  private void export(CompletedRequest request) {
    long wallNanos = clock.wallMillis() * NANOS_PER_MILLI;
    long offset = wallNanos - request.completedNanos();
    var requestSpan =
        tracer
            .spanBuilder(request.type())
            .setSpanKind(SpanKind.SERVER)
            .setParent(parent(request.context()))
            .setStartTimestamp(request.stages().arrived() + offset, TimeUnit.NANOSECONDS)
            .setAttribute(REGION, request.context().getRegionId())
            .setAttribute(SOURCE, request.context().getRequestSource())
            .startSpan();
    var spanContext = Context.root().with(requestSpan);
    for (var stage : request.stages().until(request.completedNanos())) {
      tracer
          .spanBuilder(stage.name())
          .setParent(spanContext)
          .setStartTimestamp(stage.from() + offset, TimeUnit.NANOSECONDS)
          .startSpan()
          .end(stage.to() + offset, TimeUnit.NANOSECONDS);
    }
    requestSpan.end(wallNanos, TimeUnit.NANOSECONDS);
  }

  /// The caller's span if the request names one; otherwise the root of a new trace.
  private static Context parent(kvproto.kvrpcpb.Context request) {
    ByteString trace = request.getTraceId();
    var parents = request.getTraceContext().getRemoteParentSpansList();
    if (trace.size() != TRACE_ID_BYTES || parents.isEmpty()) {
      return Context.root();
    }
    var caller =
        SpanContext.createFromRemoteParent(
            HexFormat.of().formatHex(trace.toByteArray()),
            HexFormat.of().toHexDigits(parents.getFirst().getSpanId()),
            TraceFlags.getSampled(),
            TraceState.getDefault());
    return Context.root().with(Span.wrap(caller));
  }
}
