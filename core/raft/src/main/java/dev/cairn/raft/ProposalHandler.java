package dev.cairn.raft;

import dev.cairn.raft.ProposeResult.Accepted;
import dev.cairn.raft.ProposeResult.Dropped;
import dev.cairn.raft.ProposeResult.NotLeader;
import dev.cairn.raft.ProposeResult.Reason;
import dev.cairn.raft.invariant.Invariant;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.RaftLog;
import dev.cairn.raft.membership.ChangeCalculator;
import dev.cairn.raft.membership.ChangeOutcome;
import dev.cairn.raft.membership.ChangeOutcome.Changed;
import dev.cairn.raft.membership.ChangeOutcome.Refused;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.membership.MembershipChange;
import dev.cairn.raft.role.Leader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends proposals to the leader's log: data, and one conf change at a time. A conf change takes
/// these steps:
///
/// 1. It is proposed if it is valid in the current configuration and earlier changes are applied.
/// 2. A quorum of the current configuration commits it.
/// 3. It takes effect on each peer when that peer applies the entry.
/// 4. For a joint change with auto-leave, the leader proposes leaving, which repeats 2 and 3.
final class ProposalHandler {
  private static final byte[] LEAVE_JOINT_DATA = new byte[0];

  private final PeerState state;
  private final RaftLog log;
  private final LeaderReplication replication;

  ProposalHandler(PeerState state, LeaderReplication replication) {
    this.state = state;
    this.log = state.log();
    this.replication = replication;
  }

  ProposeResult propose(List<byte[]> data) {
    if (data.isEmpty()) {
      throw new IllegalArgumentException("a proposal needs at least one entry");
    }
    if (!(state.role() instanceof Leader leader)) {
      return new NotLeader(state.leader());
    }
    long bytes = 0;
    for (byte[] payload : data) {
      bytes += (long) payload.length + Entry.OVERHEAD;
    }
    Dropped dropped = checkProposal(leader, bytes);
    if (dropped != null) {
      return dropped;
    }
    long first = log.lastIndex() + 1;
    for (byte[] payload : data) {
      append(EntryKind.NORMAL, payload);
    }
    leader.uncommitted().add(log.lastIndex(), bytes);
    leader.poke();
    return new Accepted(first, state.term());
  }

  private @Nullable Dropped checkProposal(Leader leader, long bytes) {
    if (leader.transfer().isActive()) {
      return new Dropped(
          Reason.TRANSFERRING, "leader transfer in progress to peer " + leader.transfer().target());
    }
    if (!state.effectiveConfiguration().isVoter(state.self())) {
      return new Dropped(Reason.RETIRING, "peer %d is no longer a voter".formatted(state.self()));
    }
    if (!leader.uncommitted().admits(bytes)) {
      return new Dropped(
          Reason.UNCOMMITTED_FULL,
          "%d bytes are uncommitted; %d more would exceed the limit of %d"
              .formatted(leader.uncommitted().bytes(), bytes, leader.uncommitted().max()));
    }
    return null;
  }

  ProposeResult proposeConfChange(byte[] data, MembershipChange change) {
    if (!(state.role() instanceof Leader leader)) {
      return new NotLeader(state.leader());
    }
    long bytes = (long) data.length + Entry.OVERHEAD;
    Dropped dropped = checkProposal(leader, bytes);
    if (dropped != null) {
      return dropped;
    }
    if (log.hasPendingChange()) {
      return new Dropped(
          Reason.CHANGE_PENDING,
          "the conf change at index %d is not applied yet".formatted(log.lastPendingChange()));
    }
    if (!state.hasCommittedInTerm(leader)) {
      return new Dropped(
          Reason.CHANGE_PENDING, "no entry of term %d is committed yet".formatted(state.term()));
    }
    if (data.length == 0 && !change.leavesJoint()) {
      throw new IllegalArgumentException(
          "a conf change entry without data means leaving the joint configuration, but the change is "
              + change);
    }
    return switch (ChangeCalculator.apply(state.configuration(), change)) {
      case Refused refused -> new Dropped(Reason.CHANGE_REFUSED, refused.reason());
      case Changed _ -> {
        appendConfChange(leader, data);
        leader.uncommitted().add(log.lastIndex(), bytes);
        yield new Accepted(log.lastIndex(), state.term());
      }
    };
  }

  private void append(EntryKind kind, byte[] data) {
    log.append(new Entry(state.term(), log.lastIndex() + 1, kind, data));
  }

  private void appendConfChange(Leader leader, byte[] data) {
    append(EntryKind.CHANGE, data);
    leader.changeAppended(log.lastIndex());
    leader.poke();
  }

  ConfState applyConfChange(MembershipChange change) {
    if (log.isInstalling()) {
      // The entry was handed out before a snapshot whose configuration already includes it.
      return state.configuration();
    }
    ChangeOutcome outcome = ChangeCalculator.apply(state.configuration(), change);
    if (outcome instanceof Refused refused) {
      Invariant.check(
          false,
          "cannot apply a committed conf change to "
              + state.configuration()
              + ": "
              + refused.reason());
    }
    if (outcome instanceof Changed changed) {
      log.onChangeDecided();
      state.setConfiguration(changed.configuration());
      if (state.role() instanceof Leader leader) {
        replication.onConfChange(leader);
      }
    }
    return state.configuration();
  }

  void rejectConfChange() {
    if (!log.isInstalling()) {
      log.onChangeDecided();
      if (state.role() instanceof Leader leader) {
        leader.poke();
      }
    }
  }

  /// Proposes leaving an auto-leave joint configuration as soon as that is allowed.
  void leaveJointIfDue(Leader leader) {
    if (state.configuration().autoLeave()
        && !log.hasPendingChange()
        && !leader.transfer().isActive()
        && state.hasCommittedInTerm(leader)) {
      appendConfChange(leader, LEAVE_JOINT_DATA);
    }
  }
}
