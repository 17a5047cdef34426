package dev.cairn.pd.metadata.raft;

import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupMessage.Hibernate.Kind;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaView;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.membership.MembershipChange;
import java.util.ArrayList;
import java.util.List;

/// Tracks the applied configuration of PD's Raft group and notifies removed members.
///
/// A removed id is never reused, so even stale knowledge of a removal is safe to act on. Still,
/// only the leader notifies, and only once a quorum knows of the removal
/// (docs/internals/membership-changes.md): until then the others may need the removed member's
/// vote.
///
/// Thread: the group's poller.
final class ConfigurationTracker {
  private final Group group;
  private final MetaView view;
  private final List<Long> pendingRemovalNotices = new ArrayList<>();
  private ConfState configuration;

  ConfigurationTracker(Group group, MetaView view, ConfState configuration) {
    this.group = group;
    this.view = view;
    this.configuration = configuration;
  }

  boolean isSoleVoter() {
    return configuration.isSoleVoter(group.self().id());
  }

  boolean isVoter() {
    return configuration.isVoter(group.self().id());
  }

  /// Called after a conf change entry is applied.
  void onChangeApplied(MemberChangeEntry change) {
    configuration = group.applyConfChange(change.toRaft());
    if (change.kind() == MembershipChange.Kind.REMOVE
        && change.member() != group.self().id()
        && group.isLeader()) {
      pendingRemovalNotices.add(change.member());
    }
  }

  /// Called after a snapshot is applied.
  void onSnapshotApplied(ConfState next) {
    configuration = next;
  }

  /// Notifies the removed members once a quorum knows of their removal.
  void notifyRemovedMembers() {
    if (!pendingRemovalNotices.isEmpty() && group.isConfChangeConfirmed()) {
      pendingRemovalNotices.forEach(this::notifyRemoved);
      pendingRemovalNotices.clear();
    }
  }

  /// Called on losing leadership. A removed member that was not notified will ask.
  void onLeadershipLost() {
    pendingRemovalNotices.clear();
  }

  /// Whether to accept messages from `member`. An unknown member may have joined after the local
  /// applied index, and may be the leader.
  boolean acceptsMessagesFrom(long member) {
    if (configuration.contains(member) || !wasRemoved(member)) {
      return true;
    }
    onContact(member);
    // A leader that removed itself keeps leading until a quorum knows.
    return member == group.leader();
  }

  /// Handles contact from a member that may have been removed. It may not know the leader, so a
  /// follower forwards the contact there.
  void onContact(long member) {
    if (!wasRemoved(member)) {
      return;
    }
    if (!group.isLeader() && group.leader() != 0) {
      var leader = peerRef(group.leader());
      group.send(
          new GroupMessage.Hibernate(
              group.id(),
              peerRef(member),
              leader,
              MessageEpoch.ZERO,
              Kind.WAKE_UP,
              group.term(),
              0));
    } else if (group.isLeader() && group.isConfChangeConfirmed()) {
      notifyRemoved(member);
    }
  }

  private boolean wasRemoved(long member) {
    return view.get(MetaKeys.formerMember(member)) != null;
  }

  private void notifyRemoved(long member) {
    group.send(
        new GroupMessage.Removed(group.id(), group.self(), peerRef(member), MessageEpoch.ZERO));
  }

  List<PeerRef> others() {
    var others = new ArrayList<PeerRef>();
    configuration
        .peers()
        .forEach(id -> {
          if (id != group.self().id()) {
            others.add(peerRef(id));
          }
        });
    return others;
  }

  static PeerRef peerRef(long member) {
    return new PeerRef(member, member, false);
  }
}
