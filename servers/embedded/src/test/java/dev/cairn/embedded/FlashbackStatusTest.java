package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.rpc.placement.PdClient;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;

final class FlashbackStatusTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  private static <Q, R> R call(
      ClusterConnection connection, String store, MethodDescriptor<Q, R> method, Q request) {
    return Futures.getUnchecked(connection.call(store, method, request, TIMEOUT));
  }

  @Test
  void aRegionInAFlashbackReportsARecordedOutcomeButDecidesNone() {
    try (var cluster = EmbeddedCluster.builder().stores(1).start();
        var connection = ClusterConnection.connect(List.of(cluster.pdAddresses()), TIMEOUT, 1);
        var txn = cluster.client().txn().begin()) {
      long startTs = txn.startTimestamp();
      txn.put("k", "1");
      txn.commit();
      long version = cluster.client().txn().timestamp();
      var route = PdClient.await(connection.regions().locate(KEY));
      var store = route.address();
      var prepare = PrepareFlashbackToVersionRequest.newBuilder().setContext(route.context());
      prepare.setVersion(version).setStartTs(cluster.client().txn().timestamp());
      var _ =
          call(connection, store, TikvGrpc.getKvPrepareFlashbackToVersionMethod(), prepare.build());

      var method = TikvGrpc.getKvCheckTxnStatusMethod();
      var check = CheckTxnStatusRequest.newBuilder().setContext(route.context()).setPrimaryKey(KEY);
      check.setRollbackIfNotExist(true);
      var known = call(connection, store, method, check.setLockTs(startTs).build());
      assertThat(known.getCommitVersion()).isGreaterThan(startTs);
      var unknown = call(connection, store, method, check.setLockTs(startTs - 1).build());
      assertThat(unknown.getRegionError().hasFlashbackInProgress()).isTrue();
    }
  }
}
