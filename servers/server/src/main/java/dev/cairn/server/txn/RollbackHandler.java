package dev.cairn.server.txn;

import com.google.protobuf.Message;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.command.TxnDecisions;
import dev.cairn.mvcc.command.TxnDecisions.Trust;
import dev.cairn.rpc.txn.DamagedTxnException;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.rpc.txn.TxnStatus;
import dev.cairn.server.handler.ForwardingHandler;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.LockInfo;

/// Handles a request that can roll back locks, so that it never undoes a commit:
///
/// 1. The command runs. If it needs the outcome of a transaction, it changes nothing.
/// 2. [TxnDecider] finds that outcome, while no latch is held.
/// 3. The command runs again and follows it.
final class RollbackHandler<Q extends Message, R extends Message>
    implements ForwardingHandler<Q, R> {
  private final TxnWriteAdmission write;
  private final ToLongFunction<Q> currentTs;
  private final Function<TxnDecisions, TxnWriteHandler<Q, R>> commands;
  private final RequestHandler<Q, R> prototype;

  /// @param currentTs the time by which a transaction must have expired to be rolled back
  /// @param commands creates the handler that runs a request's command
  RollbackHandler(
      TxnWriteAdmission write,
      ToLongFunction<Q> currentTs,
      Function<TxnDecisions, TxnWriteHandler<Q, R>> commands) {
    this.write = write;
    this.currentTs = currentTs;
    this.commands = commands;
    this.prototype = commands.apply(new TxnDecisions(Trust.CHECK_ROLLBACKS));
  }

  @Override
  public RequestHandler<Q, R> delegate() {
    return prototype;
  }

  @Override
  public void handle(Q request, ResponseCallback<R> callback) {
    var trust =
        switch (context(request).getRequestSource()) {
          case RequestSources.VERIFIED -> Trust.VERIFIED;
          case RequestSources.QUERY -> Trust.QUERY;
          default -> isFromClientGo(request) ? Trust.OWNER : Trust.CHECK_ROLLBACKS;
        };
    long now = write.guard().limit().estimate();
    new Call(request, new TxnDecisions(trust, now == 0 ? Timestamps.MAX : now), callback).run();
  }

  /// client-go rolls back only a commit that it reports as failed. client-rust, which also rolls
  /// back after an undetermined one, sets no time limit.
  private boolean isFromClientGo(Q request) {
    return request instanceof BatchRollbackRequest rollback
        && rollback.getContext().getMaxExecutionDurationMs() != 0;
  }

  private final class Call {
    private final Q request;
    private final TxnDecisions decisions;
    private final TxnWriteHandler<Q, R> command;
    private final ResponseCallback<R> callback;

    Call(Q request, TxnDecisions decisions, ResponseCallback<R> callback) {
      this.request = request;
      this.decisions = decisions;
      this.command = commands.apply(decisions);
      this.callback = callback;
    }

    void run() {
      command.handle(request, this::onResponse);
    }

    private void onResponse(R response) {
      var lock = decisions.takeUndecided();
      if (lock == null) {
        callback.send(response);
        return;
      }
      var outcome =
          switch (decisions.trust()) {
            case QUERY -> write.decider().query(lock);
            case OWNER -> write.decider().rollBackForOwner(lock);
            case VERIFIED, CHECK_ROLLBACKS ->
                write.decider().decide(lock, currentTs.applyAsLong(request));
          };
      var _ =
          outcome.whenComplete((status, failure) -> {
            if (failure != null) {
              callback.send(failed(lock, response, failure));
            } else if (status instanceof TxnStatus.Decided(long commitTs)) {
              decisions.add(lock.getLockVersion(), commitTs);
              runAgain();
            } else {
              callback.send(response);
            }
          });
    }

    private void runAgain() {
      if (!write.pool().tryExecute(this::run)) {
        callback.send(command.refusal(write.quota().busyError()));
      }
    }

    private R failed(LockInfo lock, R locked, Throwable failure) {
      if (request instanceof CheckTxnStatusRequest check
          && check.getVerifyIsPrimary()
          && !check.getForceSyncCommit()) {
        // Most such callers can check the secondary keys themselves.
        return locked;
      }
      if (failure instanceof DamagedTxnException damaged) {
        return command.refusal(request, damaged.error());
      }
      return command.refusal(TxnDecider.retryLater(context(request), lock, failure));
    }
  }
}
