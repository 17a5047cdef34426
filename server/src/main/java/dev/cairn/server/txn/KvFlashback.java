package dev.cairn.server.txn;

import com.google.protobuf.MessageLite;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.mvcc.Flashback;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.FlashbackToVersionRequest;
import kvproto.kvrpcpb.FlashbackToVersionResponse;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionResponse;

/// Handles either phase of a flashback; see [dev.cairn.mvcc.Flashback].
final class KvFlashback<Q extends MessageLite, R> implements Operation<Q, R> {
  private final TxnWriting writing;
  private final Loops.Pool pool;
  private final Messages<Q, R> messages;
  private final Step step;

  /// Runs one phase.
  private interface Step {
    void begin(
        RegionContext context, Flashback.FlashbackRequest goal, Consumer<TxnOutcome<String>> done);
  }

  /// Converts a phase's messages to and from those of the second phase, which have all fields of
  /// the first.
  private record Messages<Q, R>(
      String name,
      Function<Q, FlashbackToVersionRequest> request,
      Function<FlashbackToVersionResponse, R> response) {}

  private KvFlashback(TxnWriting writing, Loops.Pool pool, Messages<Q, R> messages, Step step) {
    this.writing = writing;
    this.pool = pool;
    this.messages = messages;
    this.step = step;
  }

  /// Creates the handler of the prepare phase, which runs on `pool`.
  static Operation<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse> prepare(
      TxnWriting writing, Loops.Pool pool, Flashback flashback) {
    var messages =
        new Messages<PrepareFlashbackToVersionRequest, PrepareFlashbackToVersionResponse>(
            "kv_prepare_flashback_to_version", KvFlashback::whole, KvFlashback::ofPrepare);
    return new KvFlashback<>(writing, pool, messages, flashback::prepare);
  }

  /// Creates the handler of the second phase, which runs on `pool`.
  static Operation<FlashbackToVersionRequest, FlashbackToVersionResponse> toVersion(
      TxnWriting writing, Loops.Pool pool, Flashback flashback) {
    var messages =
        new Messages<FlashbackToVersionRequest, FlashbackToVersionResponse>(
            "kv_flashback_to_version", Function.identity(), Function.identity());
    return new KvFlashback<>(writing, pool, messages, flashback::restore);
  }

  private static FlashbackToVersionRequest whole(PrepareFlashbackToVersionRequest request) {
    return FlashbackToVersionRequest.newBuilder()
        .setContext(request.getContext())
        .setStartKey(request.getStartKey())
        .setEndKey(request.getEndKey())
        .setStartTs(request.getStartTs())
        .setVersion(request.getVersion())
        .build();
  }

  private static PrepareFlashbackToVersionResponse ofPrepare(FlashbackToVersionResponse whole) {
    var response = PrepareFlashbackToVersionResponse.newBuilder().setError(whole.getError());
    return whole.hasRegionError()
        ? response.setRegionError(whole.getRegionError()).build()
        : response.build();
  }

  @Override
  public String name() {
    return messages.name();
  }

  @Override
  public Context context(Q request) {
    return messages.request().apply(request).getContext();
  }

  @Override
  public void run(Q request, Answer<R> answer) {
    var asked = messages.request().apply(request);
    var low = asked.getStartKey();
    var high = asked.getEndKey();
    String wrong = writing.rules().refuseRange(name(), asked.getContext(), low, high);
    if (wrong != null) {
      answer.send(answer(new TxnOutcome.Completed<>(wrong)));
      return;
    }
    var range = writing.rules().range(asked.getContext(), low, high, false);
    if (!range.end().isEmpty() && range.start().compareTo(range.end()) > 0) {
      answer.send(answer(new TxnOutcome.Completed<>("the start key is greater than the end key")));
      return;
    }
    var goal =
        new Flashback.FlashbackRequest(
            new KeyRange(range.start(), range.end()),
            asked.getVersion(),
            asked.getStartTs(),
            asked.getCommitTs());
    var address = Checks.addressOfLeader(asked.getContext());
    writing.<String>enter(
        asked.getSerializedSize(),
        done -> {
          if (!pool.tryExecute(() -> step.begin(address, goal, done))) {
            done.accept(new TxnOutcome.Refused<>(writing.admission().busy()));
          }
        },
        outcome -> answer.send(answer(outcome)));
  }

  private R answer(TxnOutcome<String> outcome) {
    var response = FlashbackToVersionResponse.newBuilder();
    switch (outcome) {
      case TxnOutcome.Completed<String>(var wrong) -> response.setError(wrong);
      case TxnOutcome.Refused<String>(var error) ->
          response.setRegionError(ErrorMapper.regionError(error));
    }
    return messages.response().apply(response.build());
  }
}
