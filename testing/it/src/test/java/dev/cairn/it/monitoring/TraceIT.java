package dev.cairn.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.OtlpReceiver;
import dev.cairn.it.cluster.RealCluster;
import io.opentelemetry.proto.trace.v1.Span;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks a transaction's OpenTelemetry spans, from the client through the store to its Raft log.
final class TraceIT {
  private static final OtlpReceiver RECEIVER = new OtlpReceiver();

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(() -> {
        RECEIVER.start();
        return RealCluster.withStores(3)
            .storeSettings("tracing.otlp-endpoint=" + RECEIVER.endpoint())
            .inProcess();
      });

  @AfterAll
  static void close() {
    RECEIVER.close();
  }

  @Test
  void aTransactionIsOneTraceFromTheClientToTheLog() {
    var cluster = CLUSTER.cluster();
    var line =
        cluster.caller().line("txn", "put", "key", "value", "--otlp-endpoint", RECEIVER.endpoint());
    Command.cairnProcess(cluster.home(), line).assertSuccess();
    RealCluster.awaiting("spans of the client and of the store")
        .untilAsserted(() -> {
          var whole = named("cairn txn", RECEIVER.spans());
          var trace =
              RECEIVER.spans().stream()
                  .filter(span -> span.getTraceId().equals(whole.getTraceId()))
                  .toList();
          var call = named("KvPrewrite", trace);
          var served = named("kv_prewrite", trace);
          assertThat(call.getParentSpanId()).isEqualTo(whole.getSpanId());
          assertThat(served.getParentSpanId()).isEqualTo(call.getSpanId());
          for (var stage : List.of("prepare", "commit", "apply")) {
            assertThat(named(stage, trace).getParentSpanId()).isEqualTo(served.getSpanId());
          }
        });
  }

  private static Span named(String name, List<Span> spans) {
    return spans.stream()
        .filter(span -> span.getName().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no span " + name + " yet"));
  }
}
