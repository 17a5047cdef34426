package dev.cairn.pd.schedule.operator;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step of an operator: a change that the Region's leader is asked to make, and the condition
/// that shows it is done.
///
/// | step | done when | `conf_ver` increase |
/// |---|---|---|
/// | [AddLearner] | the peer exists and is not pending | 1 once it exists |
/// | [PromoteLearner] | the peer is a voter | 1 |
/// | [ChangePeerV2] | one peer is promoted and the other demoted | 2 on entering the joint state, 2 on leaving |
/// | [RemovePeer] | the peer is gone | 1 |
/// | [TransferLeader] | a peer on that store leads | 0 |
/// | [Merge] | never: the Region disappears | 1 |
/// | [AwaitMerge] | the Region covers the source's range | 0 |
/// | [Split] | the range has changed | 0 |
public sealed interface OperatorStep {
  /// The timeout of a step that may need a snapshot.
  Duration SLOW_STEP_TIMEOUT = Duration.ofMinutes(10);

  /// The timeout of a step that only needs log replication.
  Duration FAST_STEP_TIMEOUT = Duration.ofMinutes(1);

  /// The steps that move a replica. The new peer catches up before the old one is removed.
  ///
  /// @param from the old peer
  /// @param newId the new peer's id
  /// @param to the new peer's store
  static List<OperatorStep> movePeer(RegionInfo region, Peer from, long newId, long to) {
    var learner = new AddLearner(newId, to);
    var removal = new RemovePeer(from.id(), from.store());
    return from.isLearner()
        ? List.of(learner, removal)
        : List.of(learner, takeOverVote(region, from, newId, to), removal);
  }

  /// The step that lets a learner replace the voter `from`, which is removed next. It is a joint
  /// conf change, unless `from` is the only voter: a leader is never demoted, and it can transfer
  /// its leadership only after the learner has been promoted.
  static OperatorStep takeOverVote(RegionInfo region, Peer from, long learnerId, long store) {
    return region.voters().size() == 1
        ? new PromoteLearner(learnerId, store)
        : new ChangePeerV2(
            new Peer(learnerId, store, Peer.Role.VOTER),
            new Peer(from.id(), from.store(), Peer.Role.LEARNER));
  }

  /// Whether the Region's state shows that the step is done.
  boolean isDone(RegionInfo region);

  /// How much the step has increased the Region's `conf_ver` so far.
  default int confVerChanged(RegionInfo region) {
    return 0;
  }

  /// How long the step may take.
  default Duration timeout() {
    return FAST_STEP_TIMEOUT;
  }

  /// Why the step can never complete, or null if it still can.
  default @Nullable String cancelReason(RegionInfo region) {
    return null;
  }

  /// Merges the Region into an adjacent one.
  ///
  /// @param version the source's epoch version when the step was created
  /// @param target the target Region at that time
  record Merge(long version, Region target) implements OperatorStep {
    /// The description of merge operators.
    public static final String DESCRIPTION = "merge-region";

    @Override
    public boolean isDone(RegionInfo region) {
      return false;
    }

    @Override
    public int confVerChanged(RegionInfo region) {
      return region.region().epoch().version() > version ? 1 : 0;
    }

    @Override
    public Duration timeout() {
      return SLOW_STEP_TIMEOUT;
    }

    /// Preparing a merge increments the version once; a second increment means a rollback.
    @Override
    public @Nullable String cancelReason(RegionInfo region) {
      return region.region().epoch().version() > version + 1 ? "the merge was rolled back" : null;
    }

    @Override
    public String toString() {
      return "merge into region " + target.id();
    }
  }

  /// The passive side of a merge: keeps other operators off the target until `source` is merged
  /// into it.
  record AwaitMerge(Region source) implements OperatorStep {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.region().range().contains(source.range());
    }

    @Override
    public Duration timeout() {
      return SLOW_STEP_TIMEOUT.multipliedBy(4);
    }

    @Override
    public String toString() {
      return "await merge of region " + source.id();
    }
  }

  /// Adds a learner with a new id on a store that has no peer of the Region.
  record AddLearner(long peerId, long store) implements OperatorStep {
    @Override
    public boolean isDone(RegionInfo region) {
      var peer = region.region().peer(peerId);
      return peer != null && !region.isPending(peer);
    }

    @Override
    public int confVerChanged(RegionInfo region) {
      return region.region().peer(peerId) != null ? 1 : 0;
    }

    @Override
    public Duration timeout() {
      return SLOW_STEP_TIMEOUT;
    }

    @Override
    public @Nullable String cancelReason(RegionInfo region) {
      var existing = region.region().peerOn(store);
      return existing != null && existing.id() != peerId
          ? "store " + store + " has peer " + existing.id() + " already"
          : null;
    }

    @Override
    public String toString() {
      return "add learner " + peerId + " on store " + store;
    }
  }

  /// Promotes a learner to voter.
  record PromoteLearner(long peerId, long store) implements OperatorStep {
    @Override
    public boolean isDone(RegionInfo region) {
      var peer = region.region().peer(peerId);
      return peer != null && peer.role() == Peer.Role.VOTER;
    }

    @Override
    public int confVerChanged(RegionInfo region) {
      return isDone(region) ? 1 : 0;
    }

    @Override
    public @Nullable String cancelReason(RegionInfo region) {
      return region.region().peer(peerId) == null ? "peer " + peerId + " does not exist" : null;
    }

    @Override
    public String toString() {
      return "promote learner " + peerId + " on store " + store;
    }
  }

  /// Promotes a learner and demotes a voter atomically, through a joint state that the leader
  /// leaves automatically. The Region never has an extra voter.
  ///
  /// @param voter the promoted peer, with its new role
  /// @param learner the demoted peer, with its new role
  record ChangePeerV2(Peer voter, Peer learner) implements OperatorStep {
    @Override
    public boolean isDone(RegionInfo region) {
      var promoted = region.region().peer(voter.id());
      var demoted = region.region().peer(learner.id());
      return promoted != null
          && promoted.role() == Peer.Role.VOTER
          && (demoted == null || demoted.role() == Peer.Role.LEARNER);
    }

    @Override
    public int confVerChanged(RegionInfo region) {
      var promoted = region.region().peer(voter.id());
      if (isDone(region)) {
        return 4;
      }
      return promoted != null && promoted.role() == Peer.Role.INCOMING_VOTER ? 2 : 0;
    }

    @Override
    public Duration timeout() {
      return FAST_STEP_TIMEOUT.multipliedBy(3);
    }

    @Override
    public @Nullable String cancelReason(RegionInfo region) {
      return region.region().peer(voter.id()) == null
          ? "peer " + voter.id() + " does not exist"
          : null;
    }

    @Override
    public String toString() {
      return "promote learner %d on store %d, demote voter %d on store %d"
          .formatted(voter.id(), voter.store(), learner.id(), learner.store());
    }
  }

  /// Removes a peer.
  record RemovePeer(long peerId, long store) implements OperatorStep {
    @Override
    public boolean isDone(RegionInfo region) {
      return region.region().peer(peerId) == null;
    }

    @Override
    public int confVerChanged(RegionInfo region) {
      return isDone(region) ? 1 : 0;
    }

    @Override
    public String toString() {
      return "remove peer " + peerId + " on store " + store;
    }
  }

  /// Transfers leadership to the peer on `store`.
  record TransferLeader(long store) implements OperatorStep {
    @Override
    public boolean isDone(RegionInfo region) {
      var leader = region.leader();
      return leader != null && leader.store() == store;
    }

    @Override
    public @Nullable String cancelReason(RegionInfo region) {
      var peer = region.region().peerOn(store);
      return peer == null || peer.isLearner() ? "store " + store + " has no voter" : null;
    }

    @Override
    public String toString() {
      return "transfer leader to store " + store;
    }
  }

  /// Splits the Region.
  ///
  /// @param originalRange the Region's range before the split
  /// @param keys the split keys in ascending order; empty unless the policy is
  ///   [SplitPolicy#USE_KEYS]
  record Split(KeyRange originalRange, SplitPolicy policy, List<Key> keys) implements OperatorStep {
    public Split {
      keys = List.copyOf(keys);
    }

    @Override
    public boolean isDone(RegionInfo region) {
      return !region.region().range().equals(originalRange);
    }

    @Override
    public String toString() {
      return policy == SplitPolicy.USE_KEYS
          ? "split at " + keys.size() + " keys from " + keys.getFirst() + " on"
          : "split in the middle";
    }
  }
}
