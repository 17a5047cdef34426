package dev.cairn.multiraft.group;

import dev.cairn.base.error.Invariant;
import dev.cairn.multiraft.transport.GroupMessage.Rest;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.RaftNode;
import java.util.stream.Collectors;

/// The messages by which the peers of a group hibernate and wake up; [Slumber] holds the state.
///
/// Thread: the group's poller; [#isHibernated] from any.
final class Hibernation {
  private final Group group;
  private final RaftNode node;
  private final Slumber state;
  private long lastIndexSeen;

  Hibernation(Group group, RaftNode node, int idleTicks) {
    this.group = group;
    this.node = node;
    this.state = new Slumber(idleTicks);
  }

  boolean isHibernated() {
    return state.isAsleep();
  }

  /// A local request wakes the group and restarts its idle time.
  void onRequest() {
    wakeUp(group.self().id());
    state.disturb();
  }

  /// Wakes this peer, and its leader unless that is the peer `cause`.
  void wakeUp(long cause) {
    if (!state.isAsleep()) {
      return;
    }
    state.disturb();
    group.mailbox().resumeTicks();
    if (group.isHalted()) {
      return;
    }
    long leader = node.leader();
    if (leader != 0 && leader != group.self().id() && leader != cause) {
      send(Invariant.present(group.logic().peer(leader), "leader"), Rest.Kind.WAKE);
    }
    node.wake();
    group.logic().woke();
  }

  void wakeOthers() {
    group.logic().others().forEach(other -> send(other, Rest.Kind.WAKE));
  }

  void checkWithLeader() {
    var leader = state.isAsleep() && !group.leads() ? group.logic().peer(node.leader()) : null;
    if (leader != null) {
      send(leader, Rest.Kind.CHECK);
    }
  }

  void tick() {
    long last = node.lastIndex();
    if (last != lastIndexSeen) {
      lastIndexSeen = last;
      state.disturb();
    }
    if (state.tick() && group.leads() && group.isIdle()) {
      var others = group.logic().others();
      state.ask(node.term(), last);
      others.forEach(other -> send(other, Rest.Kind.ASK));
      if (others.isEmpty()) {
        hibernate();
      }
    }
  }

  void onMessage(Rest message) {
    switch (message.kind()) {
      case ASK -> onAsk(message);
      case AGREE -> onAgree(message);
      case WAKE -> wakeUp(message.from().id());
      case CHECK -> onCheck(message);
    }
  }

  private void onAsk(Rest message) {
    if (message.term() == node.term()
        && message.from().id() == node.leader()
        && message.index() == node.lastIndex()
        && group.isIdle()) {
      hibernate();
      send(message.from(), Rest.Kind.AGREE);
    }
  }

  private void onAgree(Rest message) {
    var others = group.logic().others().stream().map(PeerRef::id).collect(Collectors.toSet());
    if (group.leads()
        && state.agree(message.from().id(), message.term(), message.index(), others)
        && message.term() == node.term()
        && group.isIdle()) {
      hibernate();
    }
  }

  private void onCheck(Rest message) {
    boolean isKnown = group.logic().admits(message);
    // Only a leader tells a stale peer that it was removed. Others wake it, so that it finds one.
    if (!group.leads() || (isKnown && message.term() != node.term())) {
      send(message.from(), Rest.Kind.WAKE);
    }
  }

  private void hibernate() {
    state.fallAsleep();
    group.mailbox().pauseTicks();
  }

  private void send(PeerRef to, Rest.Kind kind) {
    var stamp = group.logic().stamp();
    group.send(new Rest(group.id(), group.self(), to, stamp, kind, node.term(), node.lastIndex()));
  }
}
