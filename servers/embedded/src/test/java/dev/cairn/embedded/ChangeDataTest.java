package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.internal.ClusterConnection;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import kvproto.cdcpb.ChangeDataEvent;
import kvproto.cdcpb.ChangeDataGrpc;
import kvproto.cdcpb.ChangeDataRequest;
import kvproto.cdcpb.Event;
import kvproto.cdcpb.Event.LogType;
import kvproto.cdcpb.Event.Row;
import kvproto.cdcpb.Header;
import kvproto.cdcpb.ResolvedTs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `cdcpb.ChangeData` as other clients use it.
@CairnCluster(stores = 1)
@Timeout(120)
@Tag("full")
final class ChangeDataTest {
  private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
  private final ChangeDataRequest.Builder request = ChangeDataRequest.newBuilder();
  @AutoClose private ClusterConnection connection;
  private ChangeDataGrpc.ChangeDataStub stub;

  private final StreamObserver<ChangeDataEvent> responses =
      new StreamObserver<>() {
        @Override
        public void onNext(ChangeDataEvent message) {
          for (var event : message.getEventsList()) {
            received.add(event.hasError() ? event.getError() : event);
            received.addAll(event.getEntries().getEntriesList());
          }
          if (message.hasResolvedTs()) {
            received.add(message.getResolvedTs());
          }
        }

        @Override
        public void onError(Throwable failure) {
          received.add(failure);
        }

        @Override
        public void onCompleted() {}
      };

  @BeforeEach
  void connect(EmbeddedCluster cluster) {
    connection =
        ClusterConnection.connect(List.of(cluster.pdAddresses()), Duration.ofSeconds(60), 1);
    cluster.client().txn().execute(txn -> txn.put("key", "old"));
    var region = connection.pd().region(ByteString.EMPTY).join().orElseThrow().getRegion();
    stub =
        ChangeDataGrpc.newStub(
            connection
                .channels()
                .channel(connection.stores().address(cluster.storeIds().getFirst()).join()));
    request
        .setRequestId(7)
        .setRegionId(region.getId())
        .setRegionEpoch(region.getRegionEpoch())
        .setCheckpointTs(cluster.client().txn().timestamp())
        .getHeaderBuilder()
        .setTicdcVersion("5.0.0");
  }

  private <T> T next(Class<T> type) throws InterruptedException {
    while (true) {
      var item = received.take();
      if (type.isInstance(item)) {
        return type.cast(item);
      }
    }
  }

  private kvproto.cdcpb.Error error(
      StreamObserver<ChangeDataRequest> stream, ChangeDataRequest.Builder sent)
      throws InterruptedException {
    stream.onNext(sent.build());
    return next(kvproto.cdcpb.Error.class);
  }

  @Test
  void unencodedBoundsMeanTheWholeRegion(EmbeddedCluster cluster) throws InterruptedException {
    cluster.client().txn().execute(txn -> txn.put("key", "new"));
    var stream = stub.eventFeed(responses);
    stream.onNext(
        request
            .setStartKey(ByteString.copyFromUtf8("x"))
            .setEndKey(ByteString.copyFromUtf8("y"))
            .build());
    stream.onCompleted();
    var row = next(Row.class);
    assertThat(row.getType()).isEqualTo(LogType.COMMITTED);
    assertThat(List.of(row.getKey(), row.getValue(), row.getOldValue()))
        .map(ByteString::toStringUtf8)
        .containsExactly("key", "new", "old");
    assertThat(next(Row.class).getType()).isEqualTo(LogType.INITIALIZED);
    var resolved = next(ResolvedTs.class);
    assertThat(resolved.getTs()).isGreaterThanOrEqualTo(row.getCommitTs());
    assertThat(resolved.getRequestId()).isZero();
  }

  @Test
  void anOldClientGetsOneResolvedTsEventPerRegion() throws InterruptedException {
    stub.eventFeed(responses)
        .onNext(request.setHeader(Header.newBuilder().setTicdcVersion("4.0.7")).build());
    assertThat(next(Row.class).getType()).isEqualTo(LogType.INITIALIZED);
    assertThat(next(Event.class).getResolvedTs()).isPositive();
  }

  @Test
  void eachBadRequestGetsItsError() throws InterruptedException {
    var stream = stub.eventFeed(responses);
    assertThat(
            error(stream, request.clone().setKvApi(ChangeDataRequest.KvAPI.RawKV))
                .getCompatibility()
                .getRequiredVersion())
        .contains("raw keys have no history");
    assertThat(error(stream, request.clone().setRegionId(999)).hasRegionNotFound()).isTrue();
    assertThat(
            error(stream, request.clone().clearRegionEpoch())
                .getEpochNotMatch()
                .getCurrentRegionsList())
        .isNotEmpty();
    stream.onNext(request.build());
    assertThat(error(stream, request).hasDuplicateRequest()).isTrue();
    assertThat(
            error(
                    stream,
                    request
                        .clone()
                        .setRegionId(0)
                        .setDeregister(ChangeDataRequest.Deregister.getDefaultInstance()))
                .getRegionNotFound()
                .getRegionId())
        .isEqualTo(request.getRegionId());
    assertThat(
            error(
                    stub.eventFeed(responses),
                    request.setHeader(Header.newBuilder().setTicdcVersion("5.3.0")))
                .hasClusterIdMismatch())
        .isTrue();
  }

  @Test
  void anUnknownFeatureIsUnimplemented() throws InterruptedException {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("features", Metadata.ASCII_STRING_MARSHALLER), "other");
    var _ =
        stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .eventFeedV2(responses);
    assertThat(next(Throwable.class)).hasMessageStartingWith("UNIMPLEMENTED");
  }
}
