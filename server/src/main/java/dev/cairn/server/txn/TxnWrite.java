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

/// Handles any transactional write request by running its [Command] on the scheduler.
final class TxnWrite<Q extends MessageLite, R> implements Operation<Q, R> {
  private final TxnWriting writing;
  private final String name;
  private final Function<Q, Context> context;
  private final Function<Q, Command<R>> command;
  private final Function<Error, R> refusal;
  private final @Nullable Everywhere<Q, R> everywhere;

  /// Handles a request without keys, which applies to the whole Region.
  interface Everywhere<Q, R> {
    /// Reads on the calling thread.
    void run(RegionContext context, Q request, Consumer<TxnOutcome<R>> done);
  }

  /// Creates a handler with the metric name `name`.
  ///
  /// @param context extracts the request's context
  /// @param command builds the request's command
  /// @param refusal builds a response that carries only a Region error
  TxnWrite(
      TxnWriting writing,
      String name,
      Function<Q, Context> context,
      Function<Q, Command<R>> command,
      Function<Error, R> refusal) {
    this(writing, name, context, command, refusal, null);
  }

  /// Creates a handler for requests that may have no keys.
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
      answer.send(work.errorResponse(KeyErrors.abort(wrong)));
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
            error -> answer.send(work.errorResponse(error)),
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
      case TxnOutcome.Completed<R>(var response) -> response;
      case TxnOutcome.Refused<R>(var error) -> refusal.apply(ErrorMapper.regionError(error));
    };
  }
}
