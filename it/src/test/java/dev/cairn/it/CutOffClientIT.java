package dev.cairn.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Request forwarding: a client that cannot reach the leader sends its calls through another
/// member.
final class CutOffClientIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER = new ClusterExtension(() -> RealCluster.withPds(3, 3));

  private static final ByteString KEY = ByteString.copyFromUtf8("cut-off");

  @BeforeAll
  static void start() {
    CLUSTER.cluster().start();
  }

  private static Channel through(Member member, String header, String address) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), address);
    return ClientInterceptors.intercept(
        CLUSTER.cluster().channels().to(member.address()),
        MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Queues a stream's responses.
  private static final class Answers<T> implements StreamObserver<T> {
    private final BlockingQueue<T> come = new LinkedBlockingQueue<>();

    @Override
    public void onNext(T answer) {
      come.add(answer);
    }

    @Override
    public void onError(Throwable thrown) {
      // The wait for the next response then times out.
    }

    @Override
    public void onCompleted() {}

    T next() throws InterruptedException {
      var answer = come.poll(20, TimeUnit.SECONDS);
      assertThat(answer).as("the next answer").isNotNull();
      return answer;
    }
  }

  @Test
  void aPdThatDoesNotLeadAsksTheOneThatDoes() {
    var cluster = CLUSTER.cluster();
    RealCluster.awaiting("a PD that leads for as long as it takes")
        .until(() -> {
          var leader = cluster.leadingPd();
          try {
            askThroughAnother(leader);
            return true;
          } catch (AssertionError | StatusRuntimeException failed) {
            if (cluster.leadingPd().equals(leader)) {
              throw new AssertionError("though " + leader.name() + " led all the while", failed);
            }
            return false;
          }
        });
  }

  private static void askThroughAnother(Member leader) throws InterruptedException {
    var cluster = CLUSTER.cluster();
    var other = cluster.pds().stream().filter(pd -> !pd.equals(leader)).findFirst().orElseThrow();
    var channel = through(other, "pd-forwarded-host", "http://" + leader.address());
    var header = cluster.pdView().header();
    var region =
        PDGrpc.newBlockingStub(channel)
            .getRegion(GetRegionRequest.newBuilder().setHeader(header).setRegionKey(KEY).build());
    assertThat(region.getRegion()).isEqualTo(cluster.pdView().region(KEY).getRegion());

    var answers = new Answers<TsoResponse>();
    var requests = PDGrpc.newStub(channel).tso(answers);
    long last = 0;
    for (int i = 0; i < 3; i++) {
      requests.onNext(TsoRequest.newBuilder().setHeader(header).setCount(1).build());
      var given = answers.next().getTimestamp();
      long timestamp = (given.getPhysical() << 18) + given.getLogical();
      assertThat(timestamp).isGreaterThan(last);
      last = timestamp;
    }
    requests.onCompleted();

    var direct = PDGrpc.newBlockingStub(cluster.channels().to(other.address()));
    var question = GetExternalTimestampRequest.newBuilder().setHeader(header).build();
    assertThatThrownBy(() -> direct.getExternalTimestamp(question))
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
  void aStoreHandsOnWhatIsForAnother() throws InterruptedException {
    var leading =
        CLUSTER.cluster().replicas(KEY).stream().filter(Replica::leads).findFirst().orElseThrow();
    var channel = through(otherThan(leading), "tikv-forwarded-host", leading.address());
    var put =
        RawPutRequest.newBuilder().setContext(leading.toLeader()).setKey(KEY).setValue(KEY).build();
    assertThat(TikvGrpc.newBlockingStub(channel).rawPut(put).hasRegionError()).isFalse();

    var answers = new Answers<BatchCommandsResponse>();
    var requests = TikvGrpc.newStub(channel).batchCommands(answers);
    var get = RawGetRequest.newBuilder().setContext(leading.toLeader()).setKey(KEY);
    for (int i = 0; i < 3; i++) {
      requests.onNext(
          BatchCommandsRequest.newBuilder()
              .addRequestIds(i)
              .addRequests(BatchCommandsRequest.Request.newBuilder().setRawGet(get))
              .build());
      var answer = answers.next();
      assertThat(answer.getRequestIds(0)).isEqualTo(i);
      assertThat(answer.getResponses(0).getRawGet().getValue()).isEqualTo(KEY);
    }
    requests.onCompleted();
  }

  @Test
  void nothingIsHandedOnToStrangers() {
    var store = CLUSTER.cluster().stores().getFirst();
    var pd = CLUSTER.cluster().pd().address();
    var channel = through(store, "tikv-forwarded-host", pd);
    assertThatThrownBy(
            () -> TikvGrpc.newBlockingStub(channel).rawGet(RawGetRequest.getDefaultInstance()))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("no store is known at " + pd);
  }
}
