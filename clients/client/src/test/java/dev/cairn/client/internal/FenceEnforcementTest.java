package dev.cairn.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.rpc.testing.FakePd;
import dev.cairn.rpc.testing.FakeServer;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.StoreFencesGrpc;
import kvproto.cairnpb.SyncFencesRequest;
import kvproto.cairnpb.SyncFencesResponse;
import org.junit.jupiter.api.Test;

final class FenceEnforcementTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// A store that knows revision 1, and cannot get a later one.
  private static final class StoreWithoutPd extends StoreFencesGrpc.StoreFencesImplBase {
    volatile boolean isStarting = true;

    @Override
    public void syncFences(SyncFencesRequest request, StreamObserver<SyncFencesResponse> out) {
      if (isStarting || request.getRevision() > 1) {
        out.onError(Status.UNAVAILABLE.asRuntimeException());
      } else {
        out.onNext(SyncFencesResponse.newBuilder().setEnforcedRevision(1).build());
        out.onCompleted();
      }
    }
  }

  @Test
  void aStoreIsExcusedOnlyWhileItDoesNotServeAndNotBecauseItHasLostPd() {
    var store = new StoreWithoutPd();
    var fences = FenceSet.newBuilder().setRevision(2).build();
    try (var pd = new FakePd();
        var server = new FakeServer(store.bindService());
        var connection = ClusterConnection.connect(List.of(pd.address()), TIMEOUT, 1)) {
      pd.setStore(1, server.address());
      var name = "store 1 at " + server.address();
      var unreachable = FenceEnforcement.findUnreachable(connection, Duration.ZERO, name::equals);
      assertThat(unreachable).containsExactly(name);
      new FenceEnforcement(connection, fences).await(TIMEOUT, unreachable);

      store.isStarting = false;
      assertThat(FenceEnforcement.findUnreachable(connection, TIMEOUT, any -> true)).isEmpty();
      assertThatExceptionOfType(WriteFenceException.class)
          .isThrownBy(
              () -> new FenceEnforcement(connection, fences).await(Duration.ZERO, unreachable))
          .withMessageContaining(name);
    }
  }
}
