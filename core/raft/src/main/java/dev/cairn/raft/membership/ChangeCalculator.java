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
  public static ChangeOutcome apply(ConfState current, MembershipChange change) {
    if (change.leavesJoint()) {
      return leaveJoint(current);
    }
    return change.entersJoint()
        ? enterJoint(current, change.changes(), change.autoLeaves())
        : simple(current, change.changes());
  }

  /// Applies changes that alter at most one voter.
  public static ChangeOutcome simple(ConfState current, List<Change> changes) {
    if (current.isJoint()) {
      return new Refused(
          "cannot make a simple conf change in a joint configuration; leave it first");
    }
    Builder builder =
        new Builder(current.voters(), PeerSet.EMPTY, current.learners(), PeerSet.EMPTY);
    changes.forEach(builder::change);
    if (builder.voters.isEmpty()) {
      return new Refused("no voter would be left");
    }
    int altered =
        builder.voters.minus(current.voters()).size()
            + current.voters().minus(builder.voters).size();
    if (altered > 1) {
      return new Refused(
          "a simple conf change cannot alter " + altered + " voters; use joint consensus");
    }
    return new Changed(builder.configuration(false));
  }

  /// Enters a joint configuration, in which both the old and the new voters count until it is left.
  public static ChangeOutcome enterJoint(
      ConfState current, List<Change> changes, boolean autoLeave) {
    if (current.isJoint()) {
      return new Refused("already in a joint configuration; leave it first");
    }
    if (current.voters().isEmpty()) {
      return new Refused("cannot enter a joint configuration without voters");
    }
    Builder builder =
        new Builder(current.voters(), current.voters(), current.learners(), PeerSet.EMPTY);
    changes.forEach(builder::change);
    if (builder.voters.isEmpty()) {
      return new Refused("no voter would be left");
    }
    return new Changed(builder.configuration(autoLeave));
  }

  /// Leaves the joint configuration: only the incoming voters count, and demoted voters become
  /// learners.
  public static ChangeOutcome leaveJoint(ConfState current) {
    if (!current.isJoint()) {
      return new Refused("not in a joint configuration");
    }
    return new Changed(
        ConfState.of(current.voters(), current.learners().union(current.learnersNext())));
  }

  /// A mutable configuration to which changes are applied in turn.
  private static final class Builder {
    private PeerSet voters;
    private final PeerSet outgoing;
    private PeerSet learners;
    private PeerSet learnersNext;

    Builder(PeerSet voters, PeerSet outgoing, PeerSet learners, PeerSet learnersNext) {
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
        case ADD_LEARNER -> addLearner(peer);
        case REMOVE -> {}
      }
    }

    private void addLearner(long peer) {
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

    ConfState configuration(boolean autoLeave) {
      return new ConfState(voters, outgoing, learners, learnersNext, autoLeave);
    }
  }
}
