package dev.cairn.raft.membership;

import java.util.List;

/// A conf change, like etcd's `ConfChangeV2`: the content of a CHANGE entry. The application
/// encodes and decodes it.
///
/// Immutable.
///
/// @param changes applied atomically, in order; empty means leave the joint configuration
/// @param transition whether to use joint consensus
public record MembershipChange(List<Change> changes, Transition transition) {
  /// Leaves the joint configuration; the meaning of a CHANGE entry without data.
  public static final MembershipChange LEAVE_JOINT =
      new MembershipChange(List.of(), Transition.AUTO);

  /// Copies the list.
  public MembershipChange {
    changes = List.copyOf(changes);
  }

  /// A single change without joint consensus.
  public static MembershipChange simple(Kind kind, long peer) {
    return new MembershipChange(List.of(new Change(kind, peer)), Transition.AUTO);
  }

  /// Whether this leaves a joint configuration.
  public boolean leavesJoint() {
    return changes.isEmpty();
  }

  /// Whether this enters a joint configuration.
  public boolean entersJoint() {
    return switch (transition) {
      case AUTO -> changes.size() > 1;
      case IMPLICIT_JOINT, EXPLICIT_JOINT -> !changes.isEmpty();
    };
  }

  /// Whether the leader leaves the resulting joint configuration automatically.
  public boolean autoLeaves() {
    return transition != Transition.EXPLICIT_JOINT;
  }

  /// A change to one peer.
  ///
  /// @param peer the peer's id; 0 is ignored
  public record Change(Kind kind, long peer) {}

  /// The type of change.
  public enum Kind {
    /// Adds a voter or promotes a learner.
    ADD_VOTER,
    /// Adds a learner or demotes a voter.
    ADD_LEARNER,
    /// Removes the peer.
    REMOVE
  }

  /// How a change uses joint consensus.
  public enum Transition {
    /// Simple for one change, joint with automatic leave for several.
    AUTO,
    /// Joint, with automatic leave.
    IMPLICIT_JOINT,
    /// Joint until [#LEAVE_JOINT] is proposed.
    EXPLICIT_JOINT
  }
}
