package dev.cairn.server.txn;

import com.google.protobuf.MessageLite;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.mvcc.Flashback;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.FlashbackToVersionResponse;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionResponse;

/// Handles either phase of a flashback; see [dev.cairn.mvcc.Flashback].
final class KvFlashback<Q extends MessageLite, R> extends NamedHandler<Q, R> {
  private final TxnWriteAdmission writer;
  private final Loops.Pool pool;
  private final MessageAdapter<Q, R> adapter;
  private final Phase phase;

  /// Runs one phase.
  private interface Phase {
    void begin(
        RegionContext context, Flashback.FlashbackRequest goal, Consumer<TxnOutcome<String>> done);
  }

  /// Converts a phase's messages to and from those of the second phase, which have all fields of
  /// the first.
  private record MessageAdapter<Q, R>(
      String name,
      Function<Q, FlashbackToVersionRequest> request,
      Function<FlashbackToVersionResponse, R> response) {}

  private KvFlashback(
      TxnWriteAdmission writer, Loops.Pool pool, MessageAdapter<Q, R> adapter, Phase phase) {
    super(adapter.name(), request -> adapter.request().apply(request).getContext());
    this.writer = writer;
    this.pool = pool;
    this.adapter = adapter;
    this.phase = phase;
  }

  /// Creates the handler of the prepare phase, which runs on `pool`.
  static RequestHandler<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse>
      prepare(TxnWriteAdmission writer, Loops.Pool pool, Flashback flashback) {
    var adapter =
        new MessageAdapter<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse>(
            "kv_prepare_flashback_to_version",
            KvFlashback::fromPrepareRequest,
            KvFlashback::toPrepareResponse);
    return new KvFlashback<>(writer, pool, adapter, flashback::prepare);
  }

  /// Creates the handler of the second phase, which runs on `pool`.
  static RequestHandler<FlashbackToVersionRequest, FlashbackToVersionResponse> toVersion(
      TxnWriteAdmission writer, Loops.Pool pool, Flashback flashback) {
    var adapter =
        new MessageAdapter<FlashbackToVersionRequest, FlashbackToVersionResponse>(
            "kv_flashback_to_version", Function.identity(), Function.identity());
    return new KvFlashback<>(writer, pool, adapter, flashback::restore);
  }

  private static FlashbackToVersionRequest fromPrepareRequest(
      PrepareFlashbackToVersionRequest request) {
    return FlashbackToVersionRequest.newBuilder()
        .setContext(request.getContext())
        .setStartKey(request.getStartKey())
        .setEndKey(request.getEndKey())
        .setStartTs(request.getStartTs())
        .setVersion(request.getVersion())
        .build();
  }

  private static PrepareFlashbackToVersionResponse toPrepareResponse(
      FlashbackToVersionResponse full) {
    var response = PrepareFlashbackToVersionResponse.newBuilder().setError(full.getError());
    return full.hasRegionError()
        ? response.setRegionError(full.getRegionError()).build()
        : response.build();
  }

  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    var flashbackRequest = adapter.request().apply(request);
    var low = flashbackRequest.getStartKey();
    var high = flashbackRequest.getEndKey();
    String invalid = writer.rules().validateRange(name(), flashbackRequest.getContext(), low, high);
    if (invalid != null) {
      callback.send(toResponse(new TxnOutcome.Completed<>(invalid)));
      return;
    }
    var range = writer.rules().range(flashbackRequest.getContext(), low, high, false);
    if (!range.end().isEmpty() && range.start().compareTo(range.end()) > 0) {
      callback.send(
          toResponse(new TxnOutcome.Completed<>("the start key is greater than the end key")));
      return;
    }
    var goal =
        new Flashback.FlashbackRequest(
            new KeyRange(range.start(), range.end()),
            flashbackRequest.getVersion(),
            flashbackRequest.getStartTs(),
            flashbackRequest.getCommitTs());
    var target = RegionRequests.leaderContext(flashbackRequest.getContext());
    if (!pool.tryExecute(
        () -> phase.begin(target, goal, outcome -> callback.send(toResponse(outcome))))) {
      callback.send(toResponse(new TxnOutcome.Refused<>(writer.quota().busyError())));
    }
  }

  private R toResponse(TxnOutcome<String> outcome) {
    var response = FlashbackToVersionResponse.newBuilder();
    switch (outcome) {
      case TxnOutcome.Completed<String>(var invalid) -> response.setError(invalid);
      case TxnOutcome.Refused<String>(var error) ->
          response.setRegionError(ErrorMapper.regionError(error));
    }
    return adapter.response().apply(response.build());
  }
}
