package dev.cairn.multiraft.group;

import dev.cairn.base.error.Invariant;
import dev.cairn.multiraft.transport.GroupMessage.Hibernate;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.RaftNode;
import java.util.stream.Collectors;

/// The messages by which the peers of a group hibernate and wake up; [HibernateState] holds the
/// state.
///
/// Thread: the group's poller; [#isHibernated] from any.
final class Hibernation {
  private final Group group;
  private final RaftNode node;
  private final HibernateState state;
  private long lastIndexSeen;

  Hibernation(Group group, RaftNode node, int idleTicks) {
    this.group = group;
    this.node = node;
    this.state = new HibernateState(idleTicks);
  }

  boolean isHibernated() {
    return state.isHibernated();
  }

  /// A local request wakes the group and restarts its idle time.
  void onRequest() {
    wakeUp(group.self().id());
    state.reset();
  }

  /// Wakes this peer, and its leader unless that is the peer `cause`.
  void wakeUp(long cause) {
    if (!state.isHibernated()) {
      return;
    }
    state.reset();
    group.mailbox().resumeTicks();
    if (group.isHalted()) {
      return;
    }
    long leader = node.leader();
    if (leader != 0 && leader != group.self().id() && leader != cause) {
      send(Invariant.present(group.stateMachine().peer(leader), "leader"), Hibernate.Kind.WAKE_UP);
    }
    node.wake();
    group.stateMachine().onWakeUp();
  }

  void wakeOthers() {
    group.stateMachine().otherPeers().forEach(other -> send(other, Hibernate.Kind.WAKE_UP));
  }

  void checkWithLeader() {
    var leader =
        state.isHibernated() && !group.isLeader() ? group.stateMachine().peer(node.leader()) : null;
    if (leader != null) {
      send(leader, Hibernate.Kind.CHECK_STALE_PEER);
    }
  }

  /// @param sendPending sends the Raft node's pending messages
  void tick(Runnable sendPending) {
    long last = node.lastIndex();
    if (last != lastIndexSeen) {
      lastIndexSeen = last;
      state.reset();
    }
    if (state.tick() && group.isLeader() && group.isIdle()) {
      sendPending.run();
      var others = group.stateMachine().otherPeers();
      state.startRequest(node.term(), last);
      others.forEach(other -> send(other, Hibernate.Kind.REQUEST));
      if (others.isEmpty()) {
        hibernate();
      }
    }
  }

  void onMessage(Hibernate message) {
    switch (message.kind()) {
      case REQUEST -> onHibernateRequest(message);
      case RESPONSE -> onHibernateVote(message);
      case WAKE_UP -> wakeUp(message.from().id());
      case CHECK_STALE_PEER -> onStalePeerCheck(message);
    }
  }

  private void onHibernateRequest(Hibernate message) {
    if (message.term() == node.term()
        && message.from().id() == node.leader()
        && message.index() == node.lastIndex()
        && group.isIdle()) {
      hibernate();
      send(message.from(), Hibernate.Kind.RESPONSE);
    }
  }

  private void onHibernateVote(Hibernate message) {
    var others =
        group.stateMachine().otherPeers().stream().map(PeerRef::id).collect(Collectors.toSet());
    if (group.isLeader()
        && state.recordVote(message.from().id(), message.term(), message.index(), others)
        && message.term() == node.term()
        && group.isIdle()) {
      hibernate();
    }
  }

  private void onStalePeerCheck(Hibernate message) {
    boolean isKnown = group.stateMachine().admits(message);
    // Only a leader tells a stale peer that it was removed. Others wake it, so that it finds one.
    if (!group.isLeader() || (isKnown && message.term() != node.term())) {
      send(message.from(), Hibernate.Kind.WAKE_UP);
    }
  }

  private void hibernate() {
    state.hibernate();
    group.mailbox().pauseTicks();
  }

  private void send(PeerRef to, Hibernate.Kind kind) {
    var stamp = group.stateMachine().stamp();
    group.send(
        new Hibernate(group.id(), group.self(), to, stamp, kind, node.term(), node.lastIndex()));
  }
}
