package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import java.util.HexFormat;
import kvproto.kvrpcpb.Context;
import kvproto.tracepb.RemoteParentSpan;
import kvproto.tracepb.TraceContext;

/// The OpenTelemetry span of one RPC, a child of the calling thread's current span. The store adds
/// its own spans below it.
record RpcSpan(Span span) implements AutoCloseable {
  static RpcSpan begin(Tracer tracer, String method) {
    return new RpcSpan(tracer.spanBuilder(method).setSpanKind(SpanKind.CLIENT).startSpan());
  }

  /// Adds the trace context to a request if the span is sampled.
  Context.Builder inject(Context.Builder context) {
    var spanContext = span.getSpanContext();
    if (spanContext.isSampled()) {
      long id = HexFormat.fromHexDigitsToLong(spanContext.getSpanId());
      context
          .setTraceId(ByteString.copyFrom(spanContext.getTraceIdBytes()))
          .setTraceContext(
              TraceContext.newBuilder()
                  .addRemoteParentSpans(RemoteParentSpan.newBuilder().setSpanId(id)));
    }
    return context;
  }

  @Override
  public void close() {
    span.end();
  }
}
