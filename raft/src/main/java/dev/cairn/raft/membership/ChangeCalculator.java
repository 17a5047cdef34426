package dev.cairn.raft.membership;

import dev.cairn.raft.membership.ChangeOutcome.Changed;
import dev.cairn.raft.membership.ChangeOutcome.Refused;
import dev.cairn.raft.membership.MembershipChange.Change;
import dev.cairn.raft.quorum.PeerSet;
import java.util.List;

/// Computes the configuration that results from a conf change (thesis chapter 4; Raft paper section
/// 6).
///
/// A simple change alters at most one voter, so that the old and new majorities overlap. Changing
/// several voters enters a joint configuration, which is left later. Changes are idempotent:
/// removing an absent peer does nothing.
///
/// Stateless.
public final class ChangeCalculator {
  private ChangeCalculator() {}

  /// Applies a change as simple, enter-joint or leave-joint, according to its transition.
  public static ChangeOutcome apply(Configuration now, MembershipChange change) {
    if (change.leavesJoint()) {
      return leaveJoint(now);
    }
    return change.entersJoint()
        ? enterJoint(now, change.changes(), change.autoLeaves())
        : simple(now, change.changes());
  }

  /// Applies changes that alter at most one voter.
  public static ChangeOutcome simple(Configuration now, List<Change> changes) {
    if (now.isJoint()) {
      return new Refused(
          "cannot make a simple conf change in a joint configuration; leave it first");
    }
    Draft draft = new Draft(now.voters(), PeerSet.EMPTY, now.learners(), PeerSet.EMPTY);
    changes.forEach(draft::change);
    if (draft.voters.isEmpty()) {
      return new Refused("no voter would be left");
    }
    int altered = draft.voters.minus(now.voters()).size() + now.voters().minus(draft.voters).size();
    if (altered > 1) {
      return new Refused(
          "a simple conf change cannot alter " + altered + " voters; use joint consensus");
    }
    return new Changed(draft.configuration(false));
  }

  /// Enters a joint configuration, in which both the old and the new voters count until it is left.
  public static ChangeOutcome enterJoint(
      Configuration now, List<Change> changes, boolean autoLeave) {
    if (now.isJoint()) {
      return new Refused("already in a joint configuration; leave it first");
    }
    if (now.voters().isEmpty()) {
      return new Refused("cannot enter a joint configuration without voters");
    }
    Draft draft = new Draft(now.voters(), now.voters(), now.learners(), PeerSet.EMPTY);
    changes.forEach(draft::change);
    if (draft.voters.isEmpty()) {
      return new Refused("no voter would be left");
    }
    return new Changed(draft.configuration(autoLeave));
  }

  /// Leaves the joint configuration: only the incoming voters count, and demoted voters become
  /// learners.
  public static ChangeOutcome leaveJoint(Configuration now) {
    if (!now.isJoint()) {
      return new Refused("not in a joint configuration");
    }
    return new Changed(Configuration.of(now.voters(), now.learners().union(now.learnersNext())));
  }

  /// A mutable configuration to which changes are applied in turn.
  private static final class Draft {
    private PeerSet voters;
    private final PeerSet outgoing;
    private PeerSet learners;
    private PeerSet learnersNext;

    Draft(PeerSet voters, PeerSet outgoing, PeerSet learners, PeerSet learnersNext) {
      this.voters = voters;
      this.outgoing = outgoing;
      this.learners = learners;
      this.learnersNext = learnersNext;
    }

    void change(Change change) {
      long peer = change.peer();
      if (peer == 0) {
        return;
      }
      remove(peer);
      switch (change.kind()) {
        case ADD_VOTER -> voters = voters.with(peer);
        case ADD_LEARNER -> learn(peer);
        case REMOVE -> {}
      }
    }

    private void learn(long peer) {
      if (outgoing.contains(peer)) {
        learnersNext = learnersNext.with(peer);
      } else {
        learners = learners.with(peer);
      }
    }

    private void remove(long peer) {
      voters = voters.without(peer);
      learners = learners.without(peer);
      learnersNext = learnersNext.without(peer);
    }

    Configuration configuration(boolean autoLeave) {
      return new Configuration(voters, outgoing, learners, learnersNext, autoLeave);
    }
  }
}
