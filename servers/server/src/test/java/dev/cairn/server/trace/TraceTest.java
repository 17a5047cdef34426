package dev.cairn.server.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.EntryTimes;
import dev.cairn.engine.replicated.TimeDetails;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.tracepb.RemoteParentSpan;
import kvproto.tracepb.TraceContext;
import org.junit.jupiter.api.Test;

/// Tests which requests are exported, and with which spans.
final class TraceTest {
  private static final long MILLI = 1_000_000;
  private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";

  private final Env env = SystemEnv.create();
  private final List<SpanData> received = new CopyOnWriteArrayList<>();

  private final class RecordingExporter implements SpanExporter {
    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
      received.addAll(spans);
      return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode flush() {
      return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
      return CompletableResultCode.ofSuccess();
    }
  }

  /// A write that took 1 ms to be proposed, 5 ms to be committed and 2 ms to be applied.
  private CompletedRequest write(Context context) {
    var stages = new TimeDetails(env.clock());
    var entry = new EntryTimes();
    stages.writtenIn(entry);
    entry.proposed(stages.arrived() + MILLI);
    entry.committed(stages.arrived() + 6 * MILLI);
    return new CompletedRequest(
        "raw_put",
        "shop",
        RawPutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build(),
        context,
        stages,
        stages.arrived() + 8 * MILLI);
  }

  private Map<String, SpanData> exportedSpans(
      Duration slowFrom, double ratio, CompletedRequest request) {
    try (var collector =
        new OtlpTraceExporter(new RecordingExporter(), "cairn-store", "127.0.0.1:20160")) {
      var slow = new SlowLog(() -> slowFrom);
      new RequestTracer(collector, slow, () -> ratio, env.clock(), env.random())
          .onCompleted(request);
    }
    return received.stream().collect(Collectors.toMap(SpanData::getName, Function.identity()));
  }

  @Test
  void aTracedRequestIsAChildOfItsCallerWithASpanForEachStage() {
    var context =
        Context.newBuilder()
            .setRegionId(7)
            .setTraceId(ByteString.fromHex(TRACE))
            .setTraceContext(
                TraceContext.newBuilder()
                    .addRemoteParentSpans(RemoteParentSpan.newBuilder().setSpanId(0xb7ad)))
            .build();
    var reported = exportedSpans(Duration.ofSeconds(1), 0, write(context));

    assertThat(reported).containsOnlyKeys("raw_put", "prepare", "commit", "apply");
    var whole = Objects.requireNonNull(reported.get("raw_put"));
    assertThat(whole.getTraceId()).isEqualTo(TRACE);
    assertThat(whole.getParentSpanId()).isEqualTo("000000000000b7ad");
    assertThat(whole.getKind()).isEqualTo(SpanKind.SERVER);
    assertThat(nanos(whole)).isEqualTo(8 * MILLI);
    var commit = Objects.requireNonNull(reported.get("commit"));
    assertThat(commit.getParentSpanId()).isEqualTo(whole.getSpanId());
    assertThat(nanos(commit)).isEqualTo(5 * MILLI);
  }

  private static long nanos(SpanData span) {
    return span.getEndEpochNanos() - span.getStartEpochNanos();
  }

  @Test
  void slowRequestsAreAlwaysExported() {
    assertThat(exportedSpans(Duration.ofMillis(8), 0, write(Context.getDefaultInstance())))
        .containsKey("raw_put");
  }

  @Test
  void aLockWaitDoesNotMakeARequestSlow() {
    var stages = new TimeDetails(env.clock());
    while (stages.blocked().isZero()) {
      stages.unblocked();
    }
    long answered = stages.arrived() + stages.blocked().toNanos() + MILLI;
    var request =
        new CompletedRequest(
            "lock",
            "shop",
            RawPutRequest.getDefaultInstance(),
            Context.getDefaultInstance(),
            stages,
            answered);
    assertThat(new SlowLog(() -> Duration.ofMillis(1)).isSlow(request)).isTrue();
    assertThat(new SlowLog(() -> Duration.ofNanos(MILLI + 1)).isSlow(request)).isFalse();
    assertThat(stages.until(answered))
        .extracting(TimeDetails.Stage::name)
        .containsExactly("lock", "serve");
  }

  @Test
  void otherRequestsAreSampledAtTheConfiguredRatio() {
    assertThat(exportedSpans(Duration.ZERO, 0, write(Context.getDefaultInstance()))).isEmpty();
    assertThat(exportedSpans(Duration.ZERO, 1, write(Context.getDefaultInstance()))).isNotEmpty();
  }

  @Test
  void aReadHasOneStageAfterItsQueue() {
    var stages = new TimeDetails(env.clock());
    stages.begun();
    assertThat(stages.until(env.clock().monotonicNanos()))
        .extracting(TimeDetails.Stage::name)
        .containsExactly("queue", "serve");
  }
}
