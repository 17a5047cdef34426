package dev.cairn.tools.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.cairn.client.internal.ClusterConnection;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.FenceSet;
import kvproto.cairnpb.StoreFencesGrpc;
import kvproto.cairnpb.SyncFencesRequest;
import kvproto.cairnpb.SyncFencesResponse;
import kvproto.metapb.Store;
import kvproto.pdpb.GetAllStoresRequest;
import kvproto.pdpb.GetAllStoresResponse;
import kvproto.pdpb.GetMembersRequest;
import kvproto.pdpb.GetMembersResponse;
import kvproto.pdpb.Member;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.ResponseHeader;
import org.junit.jupiter.api.AfterEach;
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

  /// Names the one server of the test as PD's leader and as store 1.
  private final class Pd extends PDGrpc.PDImplBase {
    private final ResponseHeader header = ResponseHeader.newBuilder().setClusterId(1).build();

    @Override
    public void getMembers(GetMembersRequest request, StreamObserver<GetMembersResponse> out) {
      var leader = Member.newBuilder().setMemberId(1).addClientUrls("http://" + address());
      var response = GetMembersResponse.newBuilder().setHeader(header).setCairnHasFences(true);
      out.onNext(response.addMembers(leader).setLeader(leader).build());
      out.onCompleted();
    }

    @Override
    public void getAllStores(
        GetAllStoresRequest request, StreamObserver<GetAllStoresResponse> out) {
      var only = Store.newBuilder().setId(1).setAddress(address());
      out.onNext(GetAllStoresResponse.newBuilder().setHeader(header).addStores(only).build());
      out.onCompleted();
    }
  }

  private final StoreWithoutPd store = new StoreWithoutPd();
  private final Server server =
      NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .addService(store)
          .addService(new Pd())
          .build();

  private String address() {
    return "127.0.0.1:" + server.getPort();
  }

  @AfterEach
  void stopServer() {
    server.shutdownNow();
  }

  @Test
  void aStoreIsExcusedOnlyWhileItDoesNotServeAndNotBecauseItHasLostPd() throws IOException {
    server.start();
    var fences = FenceSet.newBuilder().setRevision(2).build();
    try (var connection = ClusterConnection.connect(List.of(address()), TIMEOUT, 1)) {
      var name = "store 1 at " + address();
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
