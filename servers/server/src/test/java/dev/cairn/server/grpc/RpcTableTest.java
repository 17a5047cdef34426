package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.access.Permission;
import dev.cairn.server.grpc.access.StorePermissions;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Checks what a store derives from the rows of its RPC table.
final class RpcTableTest {
  @AutoClose private final GrpcTestServer store = GrpcTestServer.withExtensions(RawFormat.V1);

  /// A row that names the wrong method fails here, because its handler takes another request.
  @Test
  void everyRowIsServedAndMeasuredUnderItsOwnLabel() {
    store.rpcs.rows().forEach(rpc -> sendEmpty(rpc.method().getName()));
    awaitMeasured(store.rpcs.rows().size());
    assertThat(durationCounts()).containsOnly(1L);
    assertThat(store.unexpected).isEmpty();
  }

  @Test
  void aMethodWithoutARowIsUnimplementedAndRequiresAdmin() {
    assertThatThrownBy(() -> sendEmpty("KvImport")).hasMessageContaining("UNIMPLEMENTED");
    assertThat(StorePermissions.of(store.rpcs).required("tikvpb.Tikv/KvImport"))
        .isEqualTo(Permission.ADMIN);
  }

  @Test
  void theTotalsForPdCountOnlyReadsAndWrites() {
    var methods =
        List.of("RawGet", "RawPut", "KvCheckTxnStatus", "KvScanLock", "BroadcastTxnStatus");
    methods.forEach(this::sendEmpty);
    awaitMeasured(methods.size());
    var counts = store.grpcMetrics.requestCounts();
    assertThat(sum(counts.reads())).isEqualTo(1);
    assertThat(sum(counts.writes())).isEqualTo(2);
  }

  @Test
  void theKeyErrorsOfTransactionalWritesAreCounted() {
    var client = store.client();
    var _ = client.kvPrewrite(PrewriteRequest.newBuilder().addTxnFileChunks(1).build());
    var _ = client.kvPessimisticLock(PessimisticLockRequest.newBuilder().setForce(true).build());
    var _ = client.kvCommit(CommitRequest.newBuilder().setIsTxnFile(true).build());
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(points("cairn_transaction_errors"))
                .map(point -> ((CounterDataPointSnapshot) point).getValue())
                .containsOnly(0.0, 3.0));
  }

  private void sendEmpty(String name) {
    sendEmpty(
        TikvGrpc.getServiceDescriptor().getMethods().stream()
            .filter(method -> name.equals(method.getBareMethodName()))
            .findAny()
            .orElseThrow());
  }

  private <Q, R> void sendEmpty(MethodDescriptor<Q, R> method) {
    Q request = method.parseRequest(InputStream.nullInputStream());
    var _ = ClientCalls.blockingUnaryCall(store.channel, method, CallOptions.DEFAULT, request);
  }

  /// A request is measured after its response is sent.
  private void awaitMeasured(int requests) {
    await().atMost(Duration.ofSeconds(30)).until(() -> sum(durationCounts()) == requests);
  }

  private List<Long> durationCounts() {
    return points("tikv_grpc_msg_duration_seconds").stream()
        .map(point -> ((HistogramDataPointSnapshot) point).getCount())
        .toList();
  }

  private List<? extends DataPointSnapshot> points(String metric) {
    return store.metrics.scrape(name -> name.startsWith(metric)).get(0).getDataPoints();
  }

  private static long sum(List<Long> counts) {
    return counts.stream().mapToLong(Long::longValue).sum();
  }
}
