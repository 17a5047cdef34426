package dev.cairn.pd.metadata.raft;

import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import dev.cairn.raft.membership.MembershipChange;

/// The leader's interface for changing PD membership and transferring leadership. Thread-safe.
public interface MembershipAdmin extends MetaStore {
  /// The Raft group id, which a joining member needs.
  long groupId();

  /// Whether the leader lease is valid, so that no other member can be leader. Check it after
  /// building a response that must not be stale.
  boolean hasLease();

  /// Applies a conf change atomically with `batch`, which must make the same change to the member
  /// and learner keys. Only one may be in progress at a time. Blocks and fails like
  /// [MetaStore#apply].
  void apply(MembershipChange.Kind kind, long member, MetaBatch batch);

  /// The member's health as seen by the leader.
  MemberHealth health(long member);

  /// Starts a leader transfer to `member`, or to any live voter if it is down. This term issues no
  /// more timestamps.
  void transferLeader(long member);
}
