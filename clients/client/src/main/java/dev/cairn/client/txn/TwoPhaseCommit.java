package dev.cairn.client.txn;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.routing.Attempt;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import java.util.List;
import java.util.function.LongConsumer;
import kvproto.kvrpcpb.CommitResponse;

/// 2PC: after the prewrites, committing the primary key commits the transaction.
record TwoPhaseCommit(
    RegionRequestSender sender,
    TxnHeartbeater heartbeater,
    CommitPlan plan,
    LongConsumer commitInBackground)
    implements CommitProtocol {
  @Override
  public boolean commitsAtPrewrite() {
    return false;
  }

  /// An unanswered prewrite of another protocol may have committed already, at another timestamp.
  @Override
  public CommitOutcome finish(CommitTracker tracker, long storeTs, CallDeadline deadline) {
    var stored = sender.codec().toStored(plan.primary());
    var backoff = sender.backoff();
    tracker.beginSecondPhase();
    try {
      long ts =
          sender.timestampAtLeast(Math.max(storeTs, plan.locks().forUpdateTs() + 1), deadline);
      validateReads(ts, deadline);
      while (true) {
        var location = sender.locate(stored, deadline);
        tracker.beforeCommit();
        var attempt = sendCommitOfPrimary(location, ts, deadline);
        tracker.onCommitResult(attempt);
        var response = attempt.response();
        if (response != null) {
          if (!response.hasError()) {
            long finalCommitTs =
                response.getCommitVersion() == 0 ? ts : response.getCommitVersion();
            commitInBackground.accept(finalCommitTs);
            return tracker.endCommitted(finalCommitTs);
          }
          if (!response.getError().hasCommitTsExpired()) {
            tracker.onKeyError(response.getError());
            return tracker.endRefused();
          }
          tracker.onCommitTsExpired();
          ts = sender.timestamp(deadline);
          validateReads(ts, deadline);
          continue;
        }
        heartbeater.heartbeatIfDue(plan.primary(), deadline);
        sender.sleepBeforeRetry(backoff.next(), deadline);
      }
    } catch (CairnException error) {
      return tracker.endWith(error);
    }
  }

  private void validateReads(long ts, CallDeadline deadline) {
    var validator = plan.validator();
    if (validator != null) {
      validator.validate(ts, deadline);
    }
  }

  private Attempt<CommitResponse> sendCommitOfPrimary(
      RegionLocation location, long ts, CallDeadline deadline) {
    return sender.sendOnce(
        location,
        Rpc.COMMIT,
        context -> plan.commitRequest(context, List.of(plan.primary()), ts),
        deadline);
  }
}
