package dev.cairn.server.trace;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Dice;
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
public final class Spans implements AnsweredRequest.Listener {
  private static final int TRACE_ID_BYTES = 16;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final AttributeKey<Long> REGION = AttributeKey.longKey("cairn.region");
  private static final AttributeKey<String> SOURCE = AttributeKey.stringKey("cairn.source");

  private final Tracer tracer;
  private final SlowLog slow;
  private final DoubleSupplier ratio;
  private final Clock clock;
  private final Dice dice;

  /// The caller keeps ownership of `collector`.
  ///
  /// @param slow decides which requests are slow
  /// @param ratio the share of other requests to export, 0 to 1; may change at any time
  public Spans(Collector collector, SlowLog slow, DoubleSupplier ratio, Clock clock, Dice dice) {
    this.tracer = collector.tracer();
    this.slow = slow;
    this.ratio = ratio;
    this.clock = clock;
    this.dice = dice;
  }

  @Override
  public void answered(AnsweredRequest request) {
    boolean isTraced = request.context().getTraceContext().getRemoteParentSpansCount() > 0;
    if (isTraced || slow.isSlow(request) || isDrawn()) {
      tell(request);
    }
  }

  private boolean isDrawn() {
    double part = ratio.getAsDouble();
    return part > 0 && dice.nextInt(Integer.MAX_VALUE) < part * Integer.MAX_VALUE;
  }

  private void tell(AnsweredRequest request) {
    long wallNanos = clock.wallMillis() * NANOS_PER_MILLI;
    long offset = wallNanos - request.answered();
    var whole =
        tracer
            .spanBuilder(request.type())
            .setSpanKind(SpanKind.SERVER)
            .setParent(parent(request.context()))
            .setStartTimestamp(request.stages().arrived() + offset, TimeUnit.NANOSECONDS)
            .setAttribute(REGION, request.context().getRegionId())
            .setAttribute(SOURCE, request.context().getRequestSource())
            .startSpan();
    var inside = Context.root().with(whole);
    for (var stage : request.stages().until(request.answered())) {
      tracer
          .spanBuilder(stage.name())
          .setParent(inside)
          .setStartTimestamp(stage.from() + offset, TimeUnit.NANOSECONDS)
          .startSpan()
          .end(stage.to() + offset, TimeUnit.NANOSECONDS);
    }
    whole.end(wallNanos, TimeUnit.NANOSECONDS);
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
