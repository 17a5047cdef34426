package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.CallDeadline;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;

/// Async commit: the primary lock lists the other keys, so the transaction is committed once all
/// locks are written. Its commit ts is the highest min_commit_ts of the locks.
final class AsyncCommit implements CommitProtocol {
  private final CommitPlan plan;
  private final LongConsumer commitInBackground;
  private final AtomicBoolean isLockCommitStarted = new AtomicBoolean();

  AsyncCommit(CommitPlan plan, LongConsumer commitInBackground) {
    this.plan = plan;
    this.commitInBackground = commitInBackground;
  }

  @Override
  public boolean commitsAtPrewrite() {
    return true;
  }

  @Override
  public void configure(PrewriteRequest.Builder request, List<ByteString> keys) {
    request.setUseAsyncCommit(true);
    if (keys.contains(plan.primary())) {
      request.addAllSecondaries(
          plan.mutations().keySet().stream().filter(key -> !key.equals(plan.primary())).toList());
    }
  }

  /// Starts committing the locks if these responses alone commit the transaction.
  @Override
  public void onInlineResponses(List<PrewriteResponse> responses) {
    long latest = 0;
    for (var response : responses) {
      if (response.getErrorsCount() > 0 || response.getMinCommitTs() == 0) {
        return;
      }
      latest = Math.max(latest, response.getMinCommitTs());
    }
    commitLocks(latest);
  }

  @Override
  public CommitOutcome finish(CommitTracker tracker, long storeTs, CallDeadline deadline) {
    commitLocks(storeTs);
    return tracker.endCommitted(storeTs);
  }

  /// Runs once, on whichever thread gets here first, so that the caller usually avoids the cost of
  /// waking another thread.
  private void commitLocks(long ts) {
    if (isLockCommitStarted.compareAndSet(false, true)) {
      commitInBackground.accept(ts);
    }
  }
}
