package dev.cairn.server.txn;

import com.google.protobuf.MessageLite;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// A request that may change locks or versions, of any kind: what it does is in its command.
final class TxnWrite<Q extends MessageLite, R> implements Operation<Q, R> {
  private final TxnWriting writing;
  private final String name;
  private final Function<Q, Context> context;
  private final Function<Q, Command<R>> command;
  private final Function<Error, R> refusal;
  private final @Nullable Everywhere<Q, R> everywhere;

  /// What is done for a request that names no keys: it means all in the Region.
  interface Everywhere<Q, R> {
    /// Reads on the calling thread.
    void run(RegionContext context, Q request, Consumer<TxnOutcome<R>> done);
  }

  /// Requests that `name` names in metrics.
  ///
  /// @param context of a request
  /// @param command that carries a request out
  /// @param refusal the answer that says no more than a region error
  TxnWrite(
      TxnWriting writing,
      String name,
      Function<Q, Context> context,
      Function<Q, Command<R>> command,
      Function<Error, R> refusal) {
    this(writing, name, context, command, refusal, null);
  }

  /// The same, for requests that may name no keys.
  TxnWrite(
      TxnWriting writing,
      String name,
      Function<Q, Context> context,
      Function<Q, Command<R>> command,
      Function<Error, R> refusal,
      @Nullable Everywhere<Q, R> everywhere) {
    this.writing = writing;
    this.name = name;
    this.context = context;
    this.command = command;
    this.refusal = refusal;
    this.everywhere = everywhere;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Context context(Q request) {
    return context.apply(request);
  }

  @Override
  public void run(Q request, Answer<R> answer) {
    var work = command.apply(request);
    var asked = context.apply(request);
    String wrong = writing.rules().refuseWrites(name, asked, work.keys());
    if (wrong != null) {
      answer.send(work.refused(KeyErrors.abort(wrong)));
      return;
    }
    // Before admission and latches, which commands that are stuck on the disk may hold.
    var redirect = writing.transactions().redirect(asked.getRegionId());
    if (redirect != null) {
      answer.send(answer(new TxnOutcome.Refused<>(redirect)));
      return;
    }
    var checked =
        new MaxTsGuard.Request(
            asked,
            work.maxTs(),
            request.getSerializedSize(),
            error -> answer.send(work.refused(error)),
            error -> answer.send(refusal.apply(error)));
    writing
        .guard()
        .run(
            checked,
            () ->
                writing.<R>enter(
                    request.getSerializedSize(),
                    done -> begin(Checks.addressOfLeader(asked), request, work, done),
                    outcome -> answer.send(answer(outcome))));
  }

  private void begin(
      RegionContext address, Q request, Command<R> work, Consumer<TxnOutcome<R>> done) {
    var whole = everywhere;
    if (whole == null || !work.keys().isEmpty()) {
      writing.transactions().execute(address, work, done);
    } else if (!writing.pool().tryExecute(() -> whole.run(address, request, done))) {
      done.accept(new TxnOutcome.Refused<>(writing.admission().busy()));
    }
  }

  private R answer(TxnOutcome<R> outcome) {
    return switch (outcome) {
      case TxnOutcome.Answered<R>(var response) -> response;
      case TxnOutcome.Refused<R>(var error) -> refusal.apply(ErrorMapper.regionError(error));
    };
  }
}
