package dev.cairn.client.txn;

import dev.cairn.client.routing.CallDeadline;
import java.util.function.LongConsumer;
import kvproto.kvrpcpb.PrewriteResponse;

/// Chooses the [CommitProtocol] of each prewrite, and the one that ends the commit. Thread-safe.
///
/// A prewrite with all keys tries 1PC. Any other uses the planned protocol, also when a split has
/// divided a prewrite that tried 1PC. If a store declines 1PC or async commit, 2PC ends the commit.
///
/// A transaction whose reads need validation always uses 2PC, because the other protocols commit
/// before the client knows the commit ts. So does one of more than a MiB: after a lost prewrite, an
/// async commit could not be rolled back.
final class ProtocolSelector {
  private final int keyCount;
  private final CommitProtocol twoPhase;
  private final CommitProtocol planned;
  private final CommitProtocol forAllKeys;

  private CommitProtocol ending;
  private long storeTs;

  ProtocolSelector(
      RegionRequestSender sender,
      TxnConfig config,
      TxnHeartbeater heartbeater,
      CommitPlan plan,
      LongConsumer commitInBackground) {
    var allowed = plan.validator() == null ? config : config.withTwoPhaseCommit();
    this.keyCount = plan.mutations().size();
    this.twoPhase = new TwoPhaseCommit(sender, heartbeater, plan, commitInBackground);
    this.planned =
        keyCount <= allowed.asyncCommitKeysMax() && (!plan.isLarge() || keyCount == 1)
            ? new AsyncCommit(plan, commitInBackground)
            : twoPhase;
    this.forAllKeys = allowed.onePhase() ? new OnePhaseCommit() : planned;
    this.ending = planned;
  }

  /// Async commit or 2PC.
  CommitProtocol planned() {
    return planned;
  }

  CommitProtocol forPrewrite(int keys) {
    return keys == keyCount ? forAllKeys : planned;
  }

  /// Records the response to a successful prewrite of so many keys.
  synchronized void onPrewritten(int keys, PrewriteResponse response) {
    var asked = forPrewrite(keys);
    long ts = asked.storeTs(response);
    storeTs = Math.max(storeTs, ts);
    var granted = ts == 0 ? twoPhase : asked;
    // 1PC has committed whatever the other responses say, and one store's 2PC binds all keys.
    if (granted instanceof OnePhaseCommit || ending instanceof AsyncCommit) {
      ending = granted;
    }
  }

  /// Ends the commit after all keys are prewritten.
  CommitOutcome finish(CommitTracker tracker, CallDeadline deadline) {
    CommitProtocol protocol;
    long ts;
    synchronized (this) {
      protocol = ending;
      ts = storeTs;
    }
    return protocol.finish(tracker, ts, deadline);
  }
}
