package dev.cairn.server.grpc;

import static dev.cairn.server.grpc.GrpcTestServer.bytes;
import static dev.cairn.server.grpc.GrpcTestServer.context;
import static dev.cairn.server.grpc.GrpcTestServer.contextBuilder;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.rpc.channel.StreamDrain;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import kvproto.kvrpcpb.BroadcastTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GCRequest;
import kvproto.kvrpcpb.GetHealthFeedbackRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.tikvpb.BatchCommandsEmptyRequest;
import kvproto.tikvpb.BatchCommandsRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchCommandsDispatcherTest {
  @AutoClose private final GrpcTestServer store = GrpcTestServer.withExtensions(RawFormat.V1);
  private final ResponseCollector responses = new ResponseCollector();
  private final StreamObserver<BatchCommandsRequest> requests =
      TikvGrpc.newStub(store.channel).batchCommands(responses);

  /// Collects the response messages.
  private static final class ResponseCollector implements StreamObserver<BatchCommandsResponse> {
    private final BlockingQueue<BatchCommandsResponse> messages = new LinkedBlockingQueue<>();
    private final BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
    private volatile boolean isDrained;

    @Override
    public void onNext(BatchCommandsResponse message) {
      messages.add(message);
    }

    @Override
    public void onError(Throwable thrown) {
      isDrained = StreamDrain.isDrained(Status.trailersFromThrowable(thrown));
      ends.add(Status.fromThrowable(thrown));
    }

    @Override
    public void onCompleted() {
      ends.add(Status.OK);
    }

    BatchCommandsResponse message() throws InterruptedException {
      var message = messages.poll(20, TimeUnit.SECONDS);
      assertThat(message).as("a message within 20 s").isNotNull();
      assertThat(message.getResponsesCount()).isEqualTo(message.getRequestIdsCount());
      return message;
    }

    Map<Long, Response> take(int count) throws InterruptedException {
      var all = new LinkedHashMap<Long, Response>();
      while (all.size() < count) {
        var message = message();
        for (int i = 0; i < message.getRequestIdsCount(); i++) {
          all.put(message.getRequestIds(i), message.getResponses(i));
        }
      }
      return all;
    }

    Status end() throws InterruptedException {
      var end = ends.poll(20, TimeUnit.SECONDS);
      assertThat(end).as("the end of the stream within 20 s").isNotNull();
      return end;
    }
  }

  /// Sends one message, whose commands have consecutive ids.
  private void send(long firstId, Request... commands) {
    var message = BatchCommandsRequest.newBuilder();
    for (int i = 0; i < commands.length; i++) {
      message.addRequests(commands[i]).addRequestIds(firstId + i);
    }
    requests.onNext(message.build());
  }

  private static Request get(Context context, String key) {
    return Request.newBuilder()
        .setRawGet(RawGetRequest.newBuilder().setContext(context).setKey(bytes(key)))
        .build();
  }

  private static Request put(String key, String value) {
    return Request.newBuilder()
        .setRawPut(
            RawPutRequest.newBuilder()
                .setContext(context())
                .setKey(bytes(key))
                .setValue(bytes(value)))
        .build();
  }

  @Test
  void immediateResponsesToOneMessageShareOneMessage() throws InterruptedException {
    var message = BatchCommandsRequest.newBuilder();
    for (int i = 0; i < 100; i++) {
      message.addRequests(put("k" + i, "v" + i)).addRequestIds(1000 + i);
    }
    requests.onNext(message.build());
    assertThat(responses.message().getRequestIdsList()).hasSize(100).contains(1000L, 1099L);
  }

  @Test
  void notificationCommandsGetAResponse() throws InterruptedException {
    send(
        1,
        Request.newBuilder()
            .setGetHealthFeedback(GetHealthFeedbackRequest.getDefaultInstance())
            .build(),
        Request.newBuilder()
            .setBroadcastTxnStatus(BroadcastTxnStatusRequest.getDefaultInstance())
            .build());
    var both = responses.take(2);
    var health = Objects.requireNonNull(both.get(1L)).getGetHealthFeedback().getHealthFeedback();
    assertThat(health.getStoreId()).isEqualTo(1);
    assertThat(health.getSlowScore()).isEqualTo(1);
    assertThat(Objects.requireNonNull(both.get(2L)).hasBroadcastTxnStatus()).isTrue();
  }

  @Test
  void aSlowCommandDoesNotDelayOthers() throws InterruptedException {
    store.kv.holdWrites(true);
    send(1, put("k", "slow"), get(context(), "k"), put("l", "slow too"));
    assertThat(responses.take(1)).containsOnlyKeys(2L);
    store.kv.releaseLast();
    assertThat(responses.take(1)).containsOnlyKeys(3L);
    store.kv.releaseLast();
    assertThat(responses.take(1)).containsOnlyKeys(1L);
  }

  @Test
  void aDrainedStreamAnswersWhatItStartedAndStartsNothingElse() throws InterruptedException {
    store.kv.holdWrites(true);
    send(1, put("k", "started"), get(context(), "k"));
    assertThat(responses.take(1)).containsOnlyKeys(2L);
    store.kv.holdWrites(false);
    store.service.drainStreams(Duration.ZERO);
    send(3, put("late", "v"));
    // The connection is ordered, so the late command has arrived once this returns.
    var late = RawGetRequest.newBuilder().setContext(context()).setKey(bytes("late")).build();
    assertThat(store.client().rawGet(late).getNotFound()).isTrue();
    assertThat(responses.ends).isEmpty();

    store.kv.releaseLast();
    assertThat(responses.take(1)).containsOnlyKeys(1L);
    assertThat(responses.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(responses.isDrained).isTrue();
    assertThat(store.client().rawGet(late).getNotFound()).isTrue();
  }

  @Test
  void anUnsupportedCommandGetsAnErrorAndTheStreamContinues() throws InterruptedException {
    send(5, Request.newBuilder().setGC(GCRequest.getDefaultInstance()).build());
    var nothing = responses.take(1);
    assertThat(Objects.requireNonNull(nothing.get(5L)).getGC().getError().getAbort())
        .isEqualTo("Cairn does not support the command KvGC");
    send(7, get(context(), "k"));
    assertThat(responses.take(1).get(7L)).satisfies(one -> assertThat(one.hasRawGet()).isTrue());
  }

  @Test
  void theCommandOfAMissingExtensionGetsAnError() {
    assertThat(
            UnservedCommands.response(Request.CmdCase.COPROCESSOR).getCoprocessor().getOtherError())
        .isEqualTo("Cairn does not support the command Coprocessor");
    assertThat(
            UnservedCommands.response(Request.CmdCase.RAWCOPROCESSOR)
                .getRawCoprocessor()
                .getError())
        .isEqualTo("Cairn does not support the command RawCoprocessor");
  }

  @Test
  void everyCommandGetsAResponseOfItsOwnType() throws InterruptedException {
    for (var field : Request.getDescriptor().getFields()) {
      var command = Request.newBuilder();
      command.setField(field, command.newBuilderForField(field).build());
      send(1, command.build());
      var response = Objects.requireNonNull(responses.take(1).get(1L));
      assertThat(response.getCmdCase().name()).isEqualTo(command.getCmdCase().name());
    }
  }

  @Test
  void badCommandsGetTheirErrorsAndTheStreamContinues() throws InterruptedException {
    store.kv.throwFrom(new IllegalStateException("a bug"));
    send(1, get(context(), "k"));
    assertThat(Objects.requireNonNull(responses.take(1).get(1L)).getRawGet().getError())
        .contains("internal error", "a bug");
    store.kv.throwFrom(null);
    send(2, get(Context.getDefaultInstance(), "k"), get(context(), "a"));
    var errors = responses.take(2);
    assertThat(
            Objects.requireNonNull(errors.get(2L)).getRawGet().getRegionError().hasStoreNotMatch())
        .isTrue();
    assertThat(
            Objects.requireNonNull(errors.get(3L)).getRawGet().getRegionError().hasKeyNotInRegion())
        .isTrue();
  }

  @Test
  void aWriteWhoseHandlerThrowsFailsTheStreamBecauseItMayHaveBeenApplied()
      throws InterruptedException {
    store.kv.throwFrom(new IllegalStateException("a bug"));
    send(1, put("k", "v"));
    var end = responses.end();
    assertThat(end.getCode()).isEqualTo(Status.Code.INTERNAL);
    assertThat(end.getDescription()).contains("a bug");
    assertThat(responses.messages).isEmpty();
    assertThat(store.unexpected).hasSize(1);
  }

  @Test
  void commandsThatThrowOnTheDiskPoolAreUndeterminedAndReleaseTheirMemory()
      throws InterruptedException {
    store.kv.isCold = _ -> true;
    store.kv.disk = CompletableFuture.failedFuture(new IllegalStateException("a bug"));
    send(1, get(context(), "k"));
    var error = Objects.requireNonNull(responses.take(1).get(1L)).getRawGet().getRegionError();
    assertThat(error.getUndeterminedResult().getMessage()).contains("a bug");
    var commit =
        CommitRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .setCommitVersion(11)
            .addKeys(bytes("c"));
    send(2, Request.newBuilder().setCommit(commit).build());
    assertThat(responses.end().getDescription()).contains("undetermined", "a bug");
    store.awaitMemoryReleased();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnknownOrMissingCommandFailsTheStreamAfterTheFinishedResponses(boolean isMissing)
      throws InterruptedException {
    var message =
        BatchCommandsRequest.newBuilder()
            .addRequests(put("k", "v"))
            .addAllRequestIds(List.of(8L, 9L));
    requests.onNext(
        (isMissing ? message : message.addRequests(Request.getDefaultInstance())).build());
    assertThat(responses.take(1)).containsOnlyKeys(8L);
    var end = responses.end();
    assertThat(end.getCode()).isEqualTo(Status.Code.INTERNAL);
    assertThat(end.getDescription()).contains("request 9");
  }

  @Test
  void commandsWithoutAnIdGetNoResponse() throws InterruptedException {
    requests.onNext(
        BatchCommandsRequest.newBuilder()
            .addRequests(get(context(), "k"))
            .addRequestIds(10)
            .addRequests(put("k", "v"))
            .build());
    assertThat(responses.take(1)).containsOnlyKeys(10L);
  }

  @Test
  void anotherClustersCommandEndsTheStream() throws InterruptedException {
    send(1, get(contextBuilder().setClusterId(5).build(), "k"));
    assertThat(responses.end().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
  }

  @Test
  void emptyCommandsMeasureTheStream() throws InterruptedException {
    var delayed = BatchCommandsEmptyRequest.newBuilder().setTestId(42).setDelayTime(5).build();
    send(
        1,
        Request.newBuilder().setEmpty(delayed).build(),
        Request.newBuilder().setEmpty(delayed.toBuilder().setDelayTime(0)).build());
    var both = responses.take(2);
    assertThat(both.keySet()).containsExactly(2L, 1L);
    assertThat(Objects.requireNonNull(both.get(1L)).getEmpty().getTestId()).isEqualTo(42);
  }

  @Test
  void aHalfClosedStreamGetsAllItsResponses() throws InterruptedException {
    store.kv.holdWrites(true);
    send(1, put("k", "v"));
    while (store.kv.heldCount() == 0) {
      Thread.onSpinWait();
    }
    requests.onCompleted();
    store.kv.releaseLast();
    assertThat(responses.take(1)).containsOnlyKeys(1L);
    assertThat(responses.end().isOk()).isTrue();
  }

  @Test
  void responsesToACancelledStreamAreDropped() throws InterruptedException {
    store.kv.holdWrites(true);
    send(1, put("k", "v"));
    var alone = TikvGrpc.newFutureStub(store.channel).rawPut(put("l", "w").getRawPut());
    while (store.kv.heldCount() < 2) {
      Thread.onSpinWait();
    }
    requests.onError(Status.CANCELLED.asRuntimeException());
    assertThat(responses.end().getCode()).isEqualTo(Status.Code.CANCELLED);
    alone.cancel(true);
    var other = store.client().rawGet(get(context(), "k").getRawGet());
    assertThat(other.getNotFound()).isTrue();
    while (store.kv.releaseOne()) {
      Thread.onSpinWait();
    }
    assertThat(store.client().rawGet(get(context(), "k").getRawGet()).getValue())
        .isEqualTo(bytes("v"));
    store.awaitMemoryReleased();
    assertThat(store.unexpected).isEmpty();
  }

  @Test
  void everyCommandGetsOneResponseUnderBackPressure() throws InterruptedException {
    var value = "x".repeat(2000);
    int messages = 100;
    int each = 200;
    send(1, put("k", value));
    assertThat(responses.take(1)).hasSize(1);
    for (int m = 0; m < messages; m++) {
      var message = BatchCommandsRequest.newBuilder();
      for (int i = 0; i < each; i++) {
        message.addRequestIds(2 + (long) m * each + i);
        message.addRequests(
            i % 10 == 0
                ? Request.newBuilder()
                    .setRawScan(
                        RawScanRequest.newBuilder()
                            .setContext(context())
                            .setStartKey(bytes("b"))
                            .setLimit(1))
                    .build()
                : get(context(), "k"));
      }
      requests.onNext(message.build());
    }
    assertThat(responses.take(messages * each)).hasSize(messages * each);
  }

  @Test
  void anUndeterminedCommitFailsTheStreamAfterTheFinishedResponses() throws InterruptedException {
    store.kv.refuseWith(new RegionError.Undetermined("quorum lost"));
    var commit =
        CommitRequest.newBuilder()
            .setContext(context())
            .setStartVersion(10)
            .setCommitVersion(11)
            .addKeys(bytes("c"));
    send(1, Request.newBuilder().setCommit(commit).build(), put("k", "v"));
    assertThat(responses.message().getRequestIdsList()).containsExactly(2L);
    var end = responses.end();
    assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(end.getDescription()).contains("undetermined");
    store.awaitMemoryReleased();
  }

  @Test
  void theEnvelopeCarriesTheSlowScoreAtFirstAndOnRequest() throws InterruptedException {
    store.slowScore = 85;
    send(1, put("k", "v"));
    assertThat(responses.message().getHealthFeedback().getSlowScore()).isEqualTo(85);
    store.slowScore = 3;
    var ask =
        Request.newBuilder().setGetHealthFeedback(GetHealthFeedbackRequest.getDefaultInstance());
    send(2, ask.build());
    assertThat(responses.message().getHealthFeedback().getSlowScore()).isEqualTo(3);
  }

  @Test
  void aCommandThatIsStuckOnTheDiskFailsTheStream() throws InterruptedException {
    store.kv.holdWrites(true);
    send(1, put("k", "v"), get(context(), "k"));
    assertThat(responses.take(1)).containsOnlyKeys(2L);
    store.inFlight.abort(_ -> true);
    assertThat(responses.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
  }
}
