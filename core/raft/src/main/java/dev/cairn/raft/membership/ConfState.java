package dev.cairn.raft.membership;

import dev.cairn.raft.quorum.Joint;
import dev.cairn.raft.quorum.PeerSet;

/// A group's membership as of some applied index, like etcd's `ConfState`.
///
/// In a joint configuration, decisions need a majority of both `voters` and `outgoing`. An outgoing
/// voter that is being demoted stays in `learnersNext`, because it must vote until the joint
/// configuration is left. Otherwise `outgoing` and `learnersNext` are empty.
///
/// Immutable.
///
/// @param voters the incoming (or only) voters
/// @param outgoing the voters from before the joint configuration
/// @param learners peers that receive the log but do not count in quorums
/// @param learnersNext peers that become learners when the joint configuration is left
/// @param autoLeave whether the leader leaves the joint configuration automatically
public record ConfState(
    PeerSet voters, PeerSet outgoing, PeerSet learners, PeerSet learnersNext, boolean autoLeave) {
  /// The configuration of a peer that awaits its first snapshot.
  public static final ConfState EMPTY =
      new ConfState(PeerSet.EMPTY, PeerSet.EMPTY, PeerSet.EMPTY, PeerSet.EMPTY, false);

  /// Rejects configurations that no sequence of changes can produce.
  public ConfState {
    if (voters.intersects(learners)
        || outgoing.intersects(learners)
        || voters.intersects(learnersNext)) {
      throw new IllegalArgumentException(
          "a peer is both voter and learner: voters "
              + voters
              + " outgoing "
              + outgoing
              + " learners "
              + learners
              + " learnersNext "
              + learnersNext);
    }
    if (!learnersNext.minus(outgoing).isEmpty()) {
      throw new IllegalArgumentException(
          "learnersNext " + learnersNext + " is not part of outgoing " + outgoing);
    }
    if (outgoing.isEmpty() && autoLeave) {
      throw new IllegalArgumentException("autoLeave requires a joint configuration");
    }
  }

  /// A configuration without learners.
  public static ConfState ofVoters(long... voters) {
    return of(PeerSet.of(voters), PeerSet.EMPTY);
  }

  /// A non-joint configuration.
  public static ConfState of(PeerSet voters, PeerSet learners) {
    return new ConfState(voters, PeerSet.EMPTY, learners, PeerSet.EMPTY, false);
  }

  /// The configuration without permanently failed peers. If no voter survives, `last` becomes the
  /// only voter, even if it was a learner.
  public ConfState without(PeerSet lost, long last) {
    var survivingVoters = voters.minus(lost);
    var survivingOutgoing = outgoing.minus(lost);
    var survivingLearners = learners.minus(lost);
    if (survivingVoters.isEmpty() && survivingOutgoing.isEmpty()) {
      return of(PeerSet.of(last), survivingLearners.without(last));
    }
    return new ConfState(
        survivingVoters,
        survivingOutgoing,
        survivingLearners,
        learnersNext.minus(lost),
        autoLeave && !survivingOutgoing.isEmpty());
  }

  /// Whether this is a joint configuration.
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /// Whether the peer is an incoming or outgoing voter.
  public boolean isVoter(long peer) {
    return voters.contains(peer) || outgoing.contains(peer);
  }

  /// Whether the peer is a voter or learner.
  public boolean contains(long peer) {
    return isVoter(peer) || learners.contains(peer);
  }

  /// Whether the peer is the only voter.
  public boolean isSoleVoter(long peer) {
    return voters.isOnly(peer) && (outgoing.isEmpty() || outgoing.isOnly(peer));
  }

  /// The incoming and outgoing voters.
  public PeerSet allVoters() {
    return voters.union(outgoing);
  }

  /// All voters and learners.
  public PeerSet peers() {
    return allVoters().union(learners);
  }

  /// The quorum of this configuration.
  public Joint quorum() {
    return Joint.of(voters, outgoing);
  }

  /// Like `voters=(1 2)&&(1) learners=(3) learners_next=(4) autoleave`; empty parts are left out.
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("voters=").append(voters);
    if (isJoint()) {
      text.append("&&").append(outgoing);
    }
    if (!learners.isEmpty()) {
      text.append(" learners=").append(learners);
    }
    if (!learnersNext.isEmpty()) {
      text.append(" learners_next=").append(learnersNext);
    }
    if (autoLeave) {
      text.append(" autoleave");
    }
    return text.toString();
  }
}
