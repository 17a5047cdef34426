package dev.cairn.server.txn;

import com.google.protobuf.MessageLite;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.mvcc.command.AcquirePessimisticLock;
import dev.cairn.mvcc.command.CheckSecondaryLocks;
import dev.cairn.mvcc.command.CheckTxnStatus;
import dev.cairn.mvcc.command.Cleanup;
import dev.cairn.mvcc.command.Command;
import dev.cairn.mvcc.command.Flush;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.Prewrite;
import dev.cairn.mvcc.command.QuerySecondaryLocks;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Handles any transactional write request by running its [Command] on the scheduler.
final class TxnWriteHandler<Q extends MessageLite, R> extends NamedHandler<Q, R> {
  private static final long BEFORE_ANY_FLASHBACK = 1;

  private final TxnWriteAdmission writer;
  private final Function<Q, Command<R>> command;
  private final Function<Error, R> regionErrorResponse;
  private final @Nullable WholeRegionCommand<Q, R> wholeRegion;

  /// Handles a request without keys, which applies to the whole Region.
  interface WholeRegionCommand<Q, R> {
    /// Reads on the calling thread.
    void run(RegionContext context, Q request, Consumer<TxnOutcome<R>> done);
  }

  /// Creates a handler with the metric name `name`.
  ///
  /// @param context extracts the request's context
  /// @param command builds the request's command
  /// @param regionErrorResponse builds a response that carries only a Region error
  TxnWriteHandler(
      TxnWriteAdmission writer,
      String name,
      Function<Q, Context> context,
      Function<Q, Command<R>> command,
      Function<Error, R> regionErrorResponse) {
    this(writer, name, context, command, regionErrorResponse, null);
  }

  /// Creates a handler for requests that may have no keys.
  TxnWriteHandler(
      TxnWriteAdmission writer,
      String name,
      Function<Q, Context> context,
      Function<Q, Command<R>> command,
      Function<Error, R> regionErrorResponse,
      @Nullable WholeRegionCommand<Q, R> wholeRegion) {
    super(name, context);
    this.writer = writer;
    this.command = command;
    this.regionErrorResponse = regionErrorResponse;
    this.wholeRegion = wholeRegion;
  }

  /// A Region in a flashback answers these unless they have to write, so that the locks in other
  /// Regions can be resolved.
  private static boolean checksStatus(Command<?> command) {
    return command instanceof CheckTxnStatus
        || command instanceof Cleanup
        || command instanceof CheckSecondaryLocks
        || command instanceof QuerySecondaryLocks;
  }

  private static boolean createsLocks(Command<?> command) {
    return command instanceof Prewrite
        || command instanceof Flush
        || command instanceof AcquirePessimisticLock;
  }

  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    var txnCommand = command.apply(request);
    var requestContext = context(request);
    String invalid =
        createsLocks(txnCommand)
            ? writer.rules().validateWrites(name(), requestContext, txnCommand.keys())
            : writer.rules().validateLockedKeys(name(), requestContext, txnCommand.keys());
    invalid = invalid != null ? invalid : UnsupportedFields.check(request);
    if (invalid != null) {
      callback.send(txnCommand.errorResponse(KeyErrors.abort(invalid)));
      return;
    }
    // Before admission and latches, which commands that are stuck on the disk may hold.
    var redirect = writer.transactions().redirect(requestContext.getRegionId());
    if (redirect != null) {
      callback.send(toResponse(new TxnOutcome.Refused<>(redirect)));
      return;
    }
    // After the redirect, because a store that is starting does not know the format level.
    var unsupported = writer.validateFormat(txnCommand);
    if (unsupported != null) {
      callback.send(txnCommand.errorResponse(KeyErrors.abort(unsupported)));
      return;
    }
    var checked =
        new MaxTsGuard.Request(
            requestContext,
            txnCommand.maxTs(),
            request.getSerializedSize(),
            error -> callback.send(txnCommand.errorResponse(error)),
            error -> callback.send(regionErrorResponse.apply(error)));
    writer
        .guard()
        .run(
            checked,
            () ->
                execute(
                    RegionRequests.leaderContext(requestContext),
                    request,
                    txnCommand,
                    outcome ->
                        callback.send(
                            SharedLockErrors.adapt(requestContext, toResponse(outcome)))));
  }

  private void execute(
      RegionContext target, Q request, Command<R> txnCommand, Consumer<TxnOutcome<R>> done) {
    var regionCommand = wholeRegion;
    var awaited = writer.awaitedFormat(txnCommand);
    if (awaited != null) {
      done.accept(new TxnOutcome.Refused<>(awaited));
    } else if (regionCommand == null || !txnCommand.keys().isEmpty()) {
      writer
          .transactions()
          .execute(
              checksStatus(txnCommand) ? target.at(BEFORE_ANY_FLASHBACK) : target,
              txnCommand,
              done);
    } else if (!writer.pool().tryExecute(() -> regionCommand.run(target, request, done))) {
      done.accept(new TxnOutcome.Refused<>(writer.quota().busyError()));
    }
  }

  /// The response that carries only a Region error.
  R refusal(RegionError error) {
    return regionErrorResponse.apply(ErrorMapper.regionError(error));
  }

  /// The response that carries only a key error.
  R refusal(Q request, KeyError error) {
    return command.apply(request).errorResponse(error);
  }

  private R toResponse(TxnOutcome<R> outcome) {
    return switch (outcome) {
      case TxnOutcome.Completed<R>(var response) -> response;
      case TxnOutcome.Refused<R>(var error) -> refusal(error);
    };
  }
}
