package dev.cairn.pd.schedule.checker;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionQuorum;
import dev.cairn.pd.schedule.operator.OperatorStep;
import dev.cairn.pd.schedule.operator.StepGuard;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Blocks operator steps that could leave a Region without a live quorum.
///
/// A voter is live if its store sends heartbeats and the leader reports it neither down nor
/// pending. After the step, live voters must be a majority. A leader transfers leadership before it
/// is removed. An operator is cancelled if its target store is leaving or disconnected, or if it
/// waits for a slow store; the checkers then plan again.
public final class QuorumGuard implements StepGuard {
  private final StoreSetInformer informer;

  /// Creates a guard over the given stores.
  public QuorumGuard(StoreSetInformer informer) {
    this.informer = informer;
  }

  @Override
  public Verdict check(RegionInfo region, OperatorStep step) {
    return switch (step) {
      case OperatorStep.AddLearner add ->
          isUnavailable(add.store())
              ? cancelUnavailable(add.store())
              : checkAddLearner(region, add);
      case OperatorStep.PromoteLearner promote ->
          isUnavailable(promote.store())
              ? cancelUnavailable(promote.store())
              : checkPromoteLearner(region, promote);
      case OperatorStep.ChangePeerV2 change ->
          isUnavailable(change.voter().store())
              ? cancelUnavailable(change.voter().store())
              : checkChangePeerV2(region, change);
      case OperatorStep.RemovePeer remove -> checkRemovePeer(region, remove);
      case OperatorStep.TransferLeader transfer ->
          isUnavailable(transfer.store())
              ? cancelUnavailable(transfer.store())
              : checkTransferLeader(region, transfer);
      // The store itself checks that no peer lags far behind.
      case OperatorStep.Merge _, OperatorStep.AwaitMerge _ -> new Verdict.Proceed();
      case OperatorStep.Split _ ->
          region.inJointState()
              ? new Verdict.Wait("a conf change is in progress")
              : new Verdict.Proceed();
    };
  }

  private boolean isLeaving(long id) {
    var store = informer.store(id);
    return store != null && store.isLeaving();
  }

  private boolean isUnavailable(long store) {
    return isLeaving(store) || informer.isDisconnected(store);
  }

  private Verdict cancelUnavailable(long store) {
    return new Verdict.Cancel(
        "store " + store + (isLeaving(store) ? " is down or being removed" : " is disconnected"));
  }

  private static Verdict cancelSlow(long store) {
    return new Verdict.Cancel("store " + store + " has a slow disk");
  }

  /// Waits for a live quorum, without which the leader cannot commit the conf change.
  private Verdict checkAddLearner(RegionInfo region, OperatorStep.AddLearner add) {
    var target = informer.store(add.store());
    if (target != null && !target.formatMatches()) {
      return new Verdict.Wait("the store is not known to have the cluster's raw format");
    }
    // Only once the learner exists: a slow store may be the only place for a missing replica.
    if (informer.isSlow(add.store()) && region.region().peer(add.peerId()) != null) {
      return cancelSlow(add.store());
    }
    return RegionQuorum.isMajority(liveVoters(region, 0), region.voters().size())
        ? new Verdict.Proceed()
        : new Verdict.Wait("too few voters are live");
  }

  private Verdict checkPromoteLearner(RegionInfo region, OperatorStep.PromoteLearner promote) {
    var learner = region.region().peer(promote.peerId());
    if (learner == null || !isLive(region, learner)) {
      return new Verdict.Wait("the learner has not caught up");
    }
    int voters = region.voters().size() + 1;
    return RegionQuorum.isMajority(liveVoters(region, learner.store()) + 1, voters)
        ? new Verdict.Proceed()
        : new Verdict.Wait("too few voters are live");
  }

  /// A joint conf change needs a quorum of both the old and the new voters.
  private Verdict checkChangePeerV2(RegionInfo region, OperatorStep.ChangePeerV2 change) {
    var learner = region.region().peer(change.voter().id());
    if (region.inJointState() || learner == null || !isLive(region, learner)) {
      return new Verdict.Wait("the learner has not caught up");
    }
    int voters = region.voters().size();
    int remainingLive = liveVoters(region, change.learner().store());
    if (!RegionQuorum.isMajority(liveVoters(region, 0), voters)
        || !RegionQuorum.isMajority(remainingLive + 1, voters)) {
      return new Verdict.Wait("too few voters are live");
    }
    var old = region.region().peer(change.learner().id());
    if (old == null || !region.isLeader(old)) {
      return new Verdict.Proceed();
    }
    var transferTarget = pickTransferTarget(region, old);
    return transferTarget == null
        ? new Verdict.Wait("no live voter to transfer the leader to")
        : new Verdict.RunFirst(new OperatorStep.TransferLeader(transferTarget.store()));
  }

  private Verdict checkRemovePeer(RegionInfo region, OperatorStep.RemovePeer remove) {
    var peer = region.region().peer(remove.peerId());
    if (peer == null || peer.isLearner()) {
      return new Verdict.Proceed();
    }
    if (!RegionQuorum.isMajority(liveVoters(region, peer.store()), region.voters().size() - 1)) {
      return new Verdict.Wait("too few live voters would remain");
    }
    if (!region.isLeader(peer)) {
      return new Verdict.Proceed();
    }
    var transferTarget = pickTransferTarget(region, peer);
    return transferTarget == null
        ? new Verdict.Wait("no live voter to transfer the leader to")
        : new Verdict.RunFirst(new OperatorStep.TransferLeader(transferTarget.store()));
  }

  private Verdict checkTransferLeader(RegionInfo region, OperatorStep.TransferLeader transfer) {
    if (informer.isSlow(transfer.store())) {
      return cancelSlow(transfer.store());
    }
    var peer = region.region().peerOn(transfer.store());
    return peer != null && isLive(region, peer)
        ? new Verdict.Proceed()
        : new Verdict.Wait("the leader transfer target is not live");
  }

  /// The live voter, other than `leaving`, whose store leads the fewest Regions. Unreliable stores
  /// come last.
  private @Nullable Peer pickTransferTarget(RegionInfo region, Peer leaving) {
    List<Peer> live =
        region.voters().stream()
            .filter(peer -> peer.id() != leaving.id() && isLive(region, peer))
            .toList();
    return live.stream()
        .min(
            Comparator.comparingInt((Peer peer) ->
                    isOnRemainingStore(peer) && informer.mayLead(region, peer.store()) ? 0 : 1)
                .thenComparing(peer -> informer.isUnreliable(peer.store()))
                .thenComparingInt(peer -> informer.leaderCount(peer.store()))
                .thenComparingLong(Peer::store))
        .orElse(null);
  }

  private boolean isOnRemainingStore(Peer peer) {
    return informer.store(peer.store()) != null && !isLeaving(peer.store());
  }

  private int liveVoters(RegionInfo region, long exceptStore) {
    return RegionQuorum.liveVoters(region, exceptStore, informer::store);
  }

  private boolean isLive(RegionInfo region, Peer peer) {
    return RegionQuorum.isLive(region, peer, informer::store);
  }
}
