package dev.cairn.pd.checker;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.Quorum;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.operator.Step;
import dev.cairn.pd.operator.StepGuard;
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
  private final StoreBoard board;

  /// Creates a guard over the given stores.
  public QuorumGuard(StoreBoard board) {
    this.board = board;
  }

  @Override
  public Verdict judge(RegionInfo region, Step step) {
    return switch (step) {
      case Step.AddLearner add ->
          isGone(add.store()) ? gone(add.store()) : judgeAddition(region, add);
      case Step.Promote promote ->
          isGone(promote.store()) ? gone(promote.store()) : judgePromotion(region, promote);
      case Step.Swap swap ->
          isGone(swap.voter().store()) ? gone(swap.voter().store()) : judgeSwap(region, swap);
      case Step.RemovePeer remove -> judgeRemoval(region, remove);
      case Step.TransferLeader transfer ->
          isGone(transfer.store()) ? gone(transfer.store()) : judgeTransfer(region, transfer);
      // The store itself checks that no peer lags far behind.
      case Step.Merge _, Step.TakeOver _ -> new Verdict.Go();
      case Step.Split _ ->
          region.inJointState()
              ? new Verdict.Wait("a conf change is in progress")
              : new Verdict.Go();
    };
  }

  private boolean isLeaving(long id) {
    var store = board.store(id);
    return store != null && store.isLeaving();
  }

  private boolean isGone(long store) {
    return isLeaving(store) || board.isDisconnected(store);
  }

  private Verdict gone(long store) {
    return new Verdict.Cancel(
        "store " + store + (isLeaving(store) ? " is down or being removed" : " is disconnected"));
  }

  private static Verdict slow(long store) {
    return new Verdict.Cancel("store " + store + " has a slow disk");
  }

  /// Waits for a live quorum, without which the leader cannot commit the conf change.
  private Verdict judgeAddition(RegionInfo region, Step.AddLearner add) {
    // Only once the learner exists: a slow store may be the only place for a missing replica.
    if (board.isSlow(add.store()) && region.region().peer(add.peerId()) != null) {
      return slow(add.store());
    }
    return Quorum.isMajority(liveVoters(region, 0), region.voters().size())
        ? new Verdict.Go()
        : new Verdict.Wait("too few voters are live");
  }

  private Verdict judgePromotion(RegionInfo region, Step.Promote promote) {
    var learner = region.region().peer(promote.peerId());
    if (learner == null || !isLive(region, learner)) {
      return new Verdict.Wait("the learner has not caught up");
    }
    int voters = region.voters().size() + 1;
    return Quorum.isMajority(liveVoters(region, learner.store()) + 1, voters)
        ? new Verdict.Go()
        : new Verdict.Wait("too few voters are live");
  }

  /// A joint conf change needs a quorum of both the old and the new voters.
  private Verdict judgeSwap(RegionInfo region, Step.Swap swap) {
    var learner = region.region().peer(swap.voter().id());
    if (region.inJointState() || learner == null || !isLive(region, learner)) {
      return new Verdict.Wait("the learner has not caught up");
    }
    int voters = region.voters().size();
    int staying = liveVoters(region, swap.learner().store());
    if (!Quorum.isMajority(liveVoters(region, 0), voters)
        || !Quorum.isMajority(staying + 1, voters)) {
      return new Verdict.Wait("too few voters are live");
    }
    var old = region.region().peer(swap.learner().id());
    if (old == null || !region.isLeader(old)) {
      return new Verdict.Go();
    }
    var heir = heir(region, old);
    return heir == null
        ? new Verdict.Wait("no live voter to transfer the leader to")
        : new Verdict.First(new Step.TransferLeader(heir.store()));
  }

  private Verdict judgeRemoval(RegionInfo region, Step.RemovePeer remove) {
    var peer = region.region().peer(remove.peerId());
    if (peer == null || peer.isLearner()) {
      return new Verdict.Go();
    }
    if (!Quorum.isMajority(liveVoters(region, peer.store()), region.voters().size() - 1)) {
      return new Verdict.Wait("too few live voters would remain");
    }
    if (!region.isLeader(peer)) {
      return new Verdict.Go();
    }
    var heir = heir(region, peer);
    return heir == null
        ? new Verdict.Wait("no live voter to transfer the leader to")
        : new Verdict.First(new Step.TransferLeader(heir.store()));
  }

  private Verdict judgeTransfer(RegionInfo region, Step.TransferLeader transfer) {
    if (board.isSlow(transfer.store())) {
      return slow(transfer.store());
    }
    var peer = region.region().peerOn(transfer.store());
    return peer != null && isLive(region, peer)
        ? new Verdict.Go()
        : new Verdict.Wait("the leader transfer target is not live");
  }

  /// The live voter, other than `leaving`, whose store leads the fewest Regions.
  private @Nullable Peer heir(RegionInfo region, Peer leaving) {
    List<Peer> live =
        region.voters().stream()
            .filter(peer -> peer.id() != leaving.id() && isLive(region, peer))
            .toList();
    return live.stream()
        .min(
            Comparator.comparingInt(
                    (Peer peer) -> isStaying(peer) && board.mayLead(region, peer.store()) ? 0 : 1)
                .thenComparingInt(peer -> board.leaders(peer.store()))
                .thenComparingLong(Peer::store))
        .orElse(null);
  }

  private boolean isStaying(Peer peer) {
    return board.store(peer.store()) != null && !isLeaving(peer.store());
  }

  private int liveVoters(RegionInfo region, long exceptStore) {
    return Quorum.liveVoters(region, exceptStore, board::store);
  }

  private boolean isLive(RegionInfo region, Peer peer) {
    return Quorum.isLive(region, peer, board::store);
  }
}
