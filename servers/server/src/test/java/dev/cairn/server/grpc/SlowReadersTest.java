package dev.cairn.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.rpc.channel.FlowWindows;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawGetResponse;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests clients that do not read their responses, and reads whose results exceed the memory quota.
final class SlowReadersTest {
  private static final int VALUE_BYTES = 4 << 20;
  private static final int FIT = (int) (GrpcTestServer.OUTGOING_BYTES_MAX / VALUE_BYTES) - 1;
  private static final ByteString KEY = GrpcTestServer.bytes("k");

  private final GrpcTestServer store = new GrpcTestServer();

  /// Its window does not grow. A larger one would take whole unread responses from the store.
  private final ManagedChannel slowChannel =
      NettyChannelBuilder.forTarget(store.channel.authority())
          .usePlaintext()
          .flowControlWindow(FlowWindows.INITIAL_BYTES)
          .maxInboundMessageSize(Integer.MAX_VALUE)
          .build();

  @BeforeEach
  void putLargeValue() {
    for (int i = 0; i < 6; i++) {
      var put =
          RawPutRequest.newBuilder()
              .setContext(GrpcTestServer.context())
              .setKey(i == 0 ? KEY : GrpcTestServer.bytes("k" + i))
              .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]));
      assertThat(store.client().rawPut(put.build()).hasRegionError()).isFalse();
    }
    // Some tests take nearly all of a quota, and a put releases its share after its response.
    store.awaitMemoryReleased();
    await().atMost(Duration.ofSeconds(30)).until(() -> store.arriving.inFlightBytes() == 0);
  }

  @AfterEach
  void assertMemoryReleased() {
    store.awaitMemoryReleased();
    slowChannel.shutdownNow();
    store.close();
    assertThat(store.unexpected).isEmpty();
  }

  private static RawGetRequest get() {
    return RawGetRequest.newBuilder().setContext(withTimeout(60_000)).setKey(KEY).build();
  }

  private static Context withTimeout(long millis) {
    return GrpcTestServer.contextBuilder().setMaxExecutionDurationMs(millis).build();
  }

  /// A call that does not read its response until the test requests it.
  private static final class UnreadCall<Q, R> implements ClientResponseObserver<Q, R> {
    private final ConcurrentLinkedQueue<R> answers = new ConcurrentLinkedQueue<>();
    private ClientCallStreamObserver<Q> call;

    @SuppressWarnings("NullAway.Init") // gRPC calls beforeStart before anything else
    UnreadCall() {}

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> starting) {
      call = starting;
      call.disableAutoRequestWithInitial(0);
    }

    @Override
    public void onNext(R response) {
      answers.add(response);
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  @Test
  void unreadUnaryResponsesAreBounded() {
    var calls = new ConcurrentLinkedQueue<UnreadCall<RawGetRequest, RawGetResponse>>();
    for (int i = 0; i < FIT; i++) {
      var call = new UnreadCall<RawGetRequest, RawGetResponse>();
      calls.add(call);
      TikvGrpc.newStub(slowChannel).rawGet(get(), call);
    }
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> store.responses.inFlightBytes() >= (long) FIT * VALUE_BYTES);
    var hurried = get().toBuilder().setContext(withTimeout(100)).build();
    var busy = store.client().rawGet(hurried).getRegionError().getServerIsBusy();
    assertThat(busy.getReason()).contains("answers");
    assertThat(busy.getBackoffMs()).isPositive();

    calls.forEach(call -> call.call.cancel("the test has seen enough", null));
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> store.client().rawGet(get()).getValue().size() == VALUE_BYTES);
  }

  @Test
  void readsThatHaveToWaitDoNotLoadAValueWhoseSizeIsKnown()
      throws ExecutionException, InterruptedException {
    var loads = new AtomicInteger();
    store.kv.isCold = _ -> loads.incrementAndGet() < 0;
    assertThat(store.responses.tryAcquire(GrpcTestServer.OUTGOING_BYTES_MAX)).isTrue();

    var calls =
        Stream.generate(() -> TikvGrpc.newFutureStub(slowChannel).rawGet(get())).limit(3).toList();
    await().atMost(Duration.ofSeconds(30)).until(() -> store.memory.waiting() == calls.size());
    int loadsWhileWaiting = loads.get();
    store.responses.release(GrpcTestServer.OUTGOING_BYTES_MAX);

    assertThat(loadsWhileWaiting).isOne();
    for (var call : calls) {
      assertThat(call.get().getValue().size()).isEqualTo(VALUE_BYTES);
    }
  }

  @Test
  void anAppliedSwapIsNotReportedAsBusy() {
    var swap =
        RawCASRequest.newBuilder()
            .setContext(GrpcTestServer.context())
            .setKey(KEY)
            .setPreviousValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
            .setValue(KEY);
    long taken = GrpcTestServer.OUTGOING_BYTES_MAX - VALUE_BYTES / 2;
    assertThat(store.responses.tryAcquire(taken)).isTrue();
    var response = store.client().rawCompareAndSwap(swap.build());
    store.responses.release(taken);
    assertThat(store.client().rawGet(get()).getValue()).isEqualTo(KEY);
    assertThat(response.getSucceed()).isTrue();
  }

  @Test
  void unreadStreamResponsesAreBoundedAndTheOtherReadsTakeTurns() {
    var unread = new UnreadCall<BatchCommandsRequest, BatchCommandsResponse>();
    var stream = TikvGrpc.newStub(slowChannel).batchCommands(unread);
    var message = BatchCommandsRequest.newBuilder();
    int requested = 3 * FIT;
    for (int i = 0; i < requested; i++) {
      message.addRequestIds(i);
      message.addRequests(BatchCommandsRequest.Request.newBuilder().setRawGet(get()));
    }
    stream.onNext(message.build());
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> store.responses.inFlightBytes() >= (long) (FIT - 1) * VALUE_BYTES);
    assertThat(store.responses.inFlightBytes())
        .isLessThanOrEqualTo(GrpcTestServer.OUTGOING_BYTES_MAX);

    unread.call.request(Integer.MAX_VALUE);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() ->
            unread.answers.stream().mapToInt(BatchCommandsResponse::getRequestIdsCount).sum()
                == requested);
    var gets =
        unread.answers.stream()
            .flatMap(response -> response.getResponsesList().stream())
            .map(BatchCommandsResponse.Response::getRawGet)
            .toList();
    assertThat(gets.stream().map(one -> one.getValue().size())).containsOnly(VALUE_BYTES);
    stream.onCompleted();
  }

  @Test
  void callsOverTheInboundQuotaAreRejectedBeforeTheyAreRead() {
    long rest = GrpcTestServer.OUTGOING_BYTES_MAX - 1;
    assertThat(store.arriving.tryAcquire(rest)).isTrue();
    var busy = store.client().rawGet(get()).getRegionError().getServerIsBusy();
    assertThat(busy.getReason()).contains("arriving");
    store.arriving.release(rest);
    assertThat(store.client().rawGet(get()).hasRegionError()).isFalse();
    await().atMost(Duration.ofSeconds(30)).until(() -> store.arriving.inFlightBytes() == 0);
  }

  @Test
  void anOversizedScanResponseIsAnError() {
    var scan =
        RawScanRequest.newBuilder()
            .setContext(GrpcTestServer.context())
            .setStartKey(KEY)
            .setLimit(100)
            .build();
    var refused = store.client().rawScan(scan).getRegionError();
    assertThat(refused.hasRaftEntryTooLarge()).isTrue();
    assertThat(refused.getMessage()).contains("request less data at a time");
  }

  @Test
  void anOversizedBatchGetResponseIsAnError() {
    var request = RawBatchGetRequest.newBuilder().setContext(GrpcTestServer.context());
    for (int i = 0; i < 6; i++) {
      request.addKeys(KEY);
    }
    var refused = store.client().rawBatchGet(request.build()).getRegionError();
    assertThat(refused.hasRaftEntryTooLarge()).isTrue();
  }

  @Test
  void aScanWithoutMemoryWaitsForItOrIsBusy() throws ExecutionException, InterruptedException {
    long rest = GrpcTestServer.IN_FLIGHT_BYTES_MAX - VALUE_BYTES;
    assertThat(store.admission.tryAcquire(rest)).isTrue();
    var scan = RawScanRequest.newBuilder().setStartKey(KEY).setLimit(3);

    var hurried = store.client().rawScan(scan.setContext(withTimeout(100)).build());
    var patient =
        TikvGrpc.newFutureStub(store.channel).rawScan(scan.setContext(withTimeout(60_000)).build());
    await().atMost(Duration.ofSeconds(30)).until(() -> store.memory.waiting() == 1);
    store.admission.release(rest);

    assertThat(hurried.getRegionError().hasServerIsBusy()).isTrue();
    assertThat(patient.get().getKvsCount()).isEqualTo(3);
  }

  @Test
  void aReadOverItsBusyThresholdGetsTheEstimatedWait() {
    assertThat(store.client().rawGet(get()).hasRegionError()).isFalse();
    store.kv.refuseWith(new RegionError.ServerBusy("later", 7, 1234));
    var busy = store.client().rawGet(get()).getRegionError().getServerIsBusy();
    assertThat(List.of(busy.getBackoffMs(), (long) busy.getEstimatedWaitMs()))
        .containsExactly(7L, 1234L);
  }
}
