package dev.cairn.it.wire;

import static dev.cairn.it.cluster.TransientErrors.routed;
import static dev.cairn.it.cluster.TransientErrors.thrownBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.RepeatIfDisturbed;
import dev.cairn.it.cluster.Replica;
import dev.cairn.it.cluster.TransientException;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.pdpb.GetExternalTimestampRequest;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.TsoRequest;
import kvproto.pdpb.TsoResponse;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Request forwarding: a client that cannot reach the leader sends its calls through another
/// member.
final class CutOffClientIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(3).pds(3).inProcess());

  private static final ByteString KEY = ByteString.copyFromUtf8("cut-off");

  @RegisterExtension
  static final RepeatIfDisturbed REPEAT =
      new RepeatIfDisturbed(CLUSTER, () -> CLUSTER.cluster().awaitReplicated());

  private static Channel through(Member member, String header, String address) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), address);
    return ClientInterceptors.intercept(
        CLUSTER.cluster().channels().to(member.address()),
        MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Queues a stream's responses.
  private static final class ResponseQueue<T> implements StreamObserver<T> {
    private final BlockingQueue<T> received = new LinkedBlockingQueue<>();
    private volatile @Nullable Throwable failure;

    @Override
    public void onNext(T response) {
      received.add(response);
    }

    @Override
    public void onError(Throwable thrown) {
      // The wait for the next response then times out.
      failure = thrown;
    }

    @Override
    public void onCompleted() {}

    T next() throws InterruptedException {
      var response = received.poll(20, TimeUnit.SECONDS);
      if (response == null) {
        throw failure == null
            ? new TransientException("no response within 20 s", null)
            : new IllegalStateException("the stream failed", failure);
      }
      return response;
    }
  }

  @Test
  void aPdFollowerForwardsToTheLeader() throws InterruptedException {
    var cluster = CLUSTER.cluster();
    var leader = cluster.pdLeader();
    var other = cluster.pds().stream().filter(pd -> !pd.equals(leader)).findFirst().orElseThrow();
    var channel = through(other, "pd-forwarded-host", "http://" + leader.address());
    var header = cluster.pdView().header();
    var region =
        PDGrpc.newBlockingStub(channel)
            .getRegion(GetRegionRequest.newBuilder().setHeader(header).setRegionKey(KEY).build());
    assertThat(region.getRegion()).isEqualTo(cluster.pdView().region(KEY).getRegion());

    var responses = new ResponseQueue<TsoResponse>();
    var requests = PDGrpc.newStub(channel).tso(responses);
    long last = 0;
    for (int i = 0; i < 3; i++) {
      requests.onNext(TsoRequest.newBuilder().setHeader(header).setCount(1).build());
      var given = responses.next().getTimestamp();
      long timestamp = Timestamps.of(given.getPhysical(), given.getLogical());
      assertThat(timestamp).isGreaterThan(last);
      last = timestamp;
    }
    requests.onCompleted();

    var direct = PDGrpc.newBlockingStub(cluster.channels().to(other.address()));
    var request = GetExternalTimestampRequest.newBuilder().setHeader(header).build();
    var refusal = thrownBy(() -> direct.getExternalTimestamp(request), "not leader");
    if (refusal == null && cluster.pdLeader().equals(other)) {
      throw new TransientException(other.name() + " has become the leader", null);
    }
    assertThat(refusal)
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("not leader");
  }

  private static Member otherThan(Replica leading) {
    return CLUSTER.cluster().stores().stream()
        .filter(store -> !store.address().equals(leading.address()))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aStoreForwardsToAnotherStore() throws InterruptedException {
    var cluster = CLUSTER.cluster();
    var leading =
        RealCluster.retrying("the leader", () -> cluster.replica(cluster.awaitLeader(KEY), KEY));
    var channel = through(otherThan(leading), "tikv-forwarded-host", leading.address());
    var put =
        RawPutRequest.newBuilder()
            .setContext(leading.leaderContext())
            .setKey(KEY)
            .setValue(KEY)
            .build();
    assertThat(routed(TikvGrpc.newBlockingStub(channel).rawPut(put)).hasRegionError()).isFalse();

    var responses = new ResponseQueue<BatchCommandsResponse>();
    var requests = TikvGrpc.newStub(channel).batchCommands(responses);
    var get = RawGetRequest.newBuilder().setContext(leading.leaderContext()).setKey(KEY);
    for (int i = 0; i < 3; i++) {
      requests.onNext(
          BatchCommandsRequest.newBuilder()
              .addRequestIds(i)
              .addRequests(BatchCommandsRequest.Request.newBuilder().setRawGet(get))
              .build());
      var response = responses.next();
      assertThat(response.getRequestIds(0)).isEqualTo(i);
      assertThat(routed(response.getResponses(0).getRawGet()).getValue()).isEqualTo(KEY);
    }
    requests.onCompleted();
  }

  @Test
  void forwardingToAnUnknownAddressIsRejected() {
    var store = CLUSTER.cluster().stores().getFirst();
    var pd = CLUSTER.cluster().pd().address();
    var stub = TikvGrpc.newBlockingStub(through(store, "tikv-forwarded-host", pd));
    assertThat(thrownBy(() -> stub.rawGet(RawGetRequest.getDefaultInstance()), "no store is known"))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("no store is known at " + pd);
  }
}
