package dev.cairn.client.txn;

import dev.cairn.base.error.CairnException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.txn.CommitOutcome.RolledBack;
import dev.cairn.rpc.txn.RequestSources;
import java.time.Duration;
import kvproto.kvrpcpb.BatchRollbackRequest;

/// Commits one transaction: [Prewriter] prewrites its keys, a [CommitProtocol] ends the commit, and
/// [CommitTracker] decides the outcome. The locks are then removed in the background. Single use.
final class Committer {
  private final RegionRequestSender sender;
  private final Duration timeout;
  private final CommitPlan plan;
  private final ProtocolSelector protocols;
  private final CommitTracker tracker;
  private final Prewriter prewriter;

  Committer(
      RegionRequestSender sender,
      LockResolver resolver,
      TxnConfig config,
      TxnHeartbeater heartbeater,
      CommitPlan plan) {
    this.sender = sender;
    this.timeout = config.timeout();
    this.plan = plan;
    this.protocols =
        new ProtocolSelector(sender, config, heartbeater, plan, this::commitInBackground);
    this.tracker = new CommitTracker(plan.mutations().size(), protocols);
    this.prewriter = new Prewriter(sender, resolver, config, heartbeater, plan, protocols, tracker);
  }

  CommitTracker tracker() {
    return tracker;
  }

  Prewriter prewriter() {
    return prewriter;
  }

  CommitProtocol plannedProtocol() {
    return protocols.planned();
  }

  /// A close of the client waits until a large commit has ended and removed its locks.
  CommitOutcome run(CallDeadline deadline) {
    return plan.isLarge()
        ? sender.cluster().delayingClose(() -> commitOrRollBack(deadline))
        : commitOrRollBack(deadline);
  }

  private CommitOutcome commitOrRollBack(CallDeadline deadline) {
    var outcome = prewriteAndCommit(deadline);
    // A needless rollback would cost a Raft write, during which the winner cannot use the key.
    if (outcome instanceof RolledBack
        && !(tracker.hasWrittenNothing() && plan.locks().forUpdateTs() == 0)) {
      rollBackInBackground();
    }
    return outcome;
  }

  private CommitOutcome prewriteAndCommit(CallDeadline deadline) {
    try {
      prewriter.prewriteAll(deadline);
    } catch (CairnException error) {
      return tracker.endWith(error);
    }
    return tracker.isRefused() ? tracker.endRefused() : protocols.finish(tracker, deadline);
  }

  /// Commits the remaining locks of a committed transaction, so that readers need not resolve them.
  private void commitInBackground(long ts) {
    new RegionGroups(sender)
        .cleanUp(
            plan.mutations()::keySet,
            plan.primary(),
            Rpc.COMMIT,
            (context, part) -> plan.commitRequest(context, part, ts),
            timeout);
  }

  private void rollBackInBackground() {
    new RegionGroups(sender)
        .cleanUp(
            () -> plan.mutations().keySet().stream().filter(prewriter::mayHaveLocked).toList(),
            plan.primary(),
            Rpc.ROLLBACK,
            (context, part) ->
                BatchRollbackRequest.newBuilder()
                    .setContext(context.setRequestSource(RequestSources.VERIFIED))
                    .setStartVersion(plan.startTs())
                    .addAllKeys(part)
                    .build(),
            timeout);
  }
}
