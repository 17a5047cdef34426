package dev.cairn.multiraft.group;

import dev.cairn.multiraft.poll.Actor;
import dev.cairn.multiraft.poll.Mailbox;
import dev.cairn.multiraft.poll.Poller;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.ElectionJitter;
import dev.cairn.raft.RaftConfig;
import dev.cairn.raft.RaftNode;
import java.util.List;
import java.util.function.LongPredicate;

/// Dispatches a group's mailbox. In one turn, messages go to the Raft node or to the
/// [RaftStateMachine], then the state machine proposes, and then the node's output is handled.
///
/// Thread: its poller, except where a method says otherwise.
///
/// @param <C> the state machine's commands
/// @param <R> its apply results

public final class GroupActor<C, R> implements Actor<GroupInput<C, R>> {
  private final Mailbox<GroupInput<C, R>> mailbox;
  private final Group group;
  private final RaftNode node;
  private final Hibernation hibernation;
  private final RaftStateMachine<C, R> stateMachine;
  private final ReadyHandler ready;
  private final EarlyElection earlyElection;

  /// Creates the group and its state machine. Ticks start once the mailbox is added to `poller`.
  public GroupActor(
      Group.Start start,
      RaftConfig config,
      ElectionJitter jitter,
      GroupServices services,
      Poller<GroupInput<C, R>> poller,
      RaftStateMachine.Factory<C, R> factory) {
    var box = poller.createMailbox(this);
    this.mailbox = box;
    this.group = new Group(start, config, jitter, services, this::post);
    this.node = group.node();
    this.hibernation = group.hibernation();
    this.stateMachine = factory.create(group, new GroupInbox<>(box, group.progress()));
    this.ready = group.attach(stateMachine, box);
    this.earlyElection = new EarlyElection(group);
  }

  /// Any thread. An event that nothing waits for is delivered with the group's next turn. The
  /// commit index is read after the event is queued, so a turn that raises it later finds the
  /// event.
  private void post(GroupEvent event) {
    mailbox.postForNextTurn(new GroupInput.Event<>(event));
    if (!(event instanceof GroupEvent.Persisted(_, var urgentFromCommit))
        || group.progress().committed() >= urgentFromCommit) {
      mailbox.wake();
    }
  }

  /// Any thread.
  public Group group() {
    return group;
  }

  /// Any thread.
  public Mailbox<GroupInput<C, R>> mailbox() {
    return mailbox;
  }

  /// Deletes a snapshot that did not fit into the mailbox. Any thread.
  public void discard(ReceivedSnapshot snapshot) {
    stateMachine.discardSnapshot(snapshot);
  }

  @Override
  public void receive(GroupInput<C, R> input) {
    switch (input) {
      case GroupInput.Event<C, R>(var event) -> onEvent(event);
      case GroupInput.Command<C, R>(var command) -> {
        if (stateMachine.preventsHibernation(command)) {
          hibernation.onRequest();
        }
        stateMachine.onCommand(command);
      }
      case GroupInput.Result<C, R>(var result) -> {
        ready.observeApplied();
        stateMachine.onApplyResult(result);
      }
    }
  }

  private void onEvent(GroupEvent event) {
    switch (event) {
      case GroupEvent.FromPeer(var message) -> onRaftMessage(message);
      case GroupEvent.LeaseRecorded(var heartbeat) -> {
        ready.onLeaseRecorded(heartbeat.leaseMillis());
        onRaftMessage(heartbeat);
      }
      case GroupEvent.Hibernate(var message) -> {
        if (ready.isRunning()) {
          hibernation.onMessage(message);
        }
      }
      case GroupEvent.StoreUnresponsive(var store, var isTimedOut) -> {
        hibernation.wakeUp(group.self().id());
        if (isLeaderOn(store) && isTimedOut.getAsBoolean()) {
          node.onLeaderTimeout();
        }
      }
      case GroupEvent.StoreSilent silent -> {
        if (ready.isRunning()) {
          earlyElection.onStoreSilent(silent);
        }
      }
      case GroupEvent.QuorumSilent(var isStoreSilent) -> onQuorumSilent(isStoreSilent);
      case GroupEvent.Persisted(var output, _) -> ready.onPersisted(output);
      case GroupEvent.MayPropose _ -> {}
      case GroupEvent.Applied _ -> ready.observeApplied();
      case GroupEvent.Prefetched(var term, var entries) -> {
        node.onPrefetched();
        boolean isCurrent = group.isLeader() && term == group.term();
        group.log().finishPrefetch(isCurrent ? entries : List.of(), ready::handleReady);
      }
      case GroupEvent.Installed(var meta) -> ready.onSnapshotInstalled(meta);
      case GroupEvent.SnapshotSent(var peer, var status) -> node.reportSnapshot(peer, status);
      case GroupEvent.Unreachable(var peer) -> node.reportUnreachable(peer);
      case GroupEvent.StoreRemoved(var peer) -> node.reportGone(peer);
    }
  }

  private void onRaftMessage(GroupMessage.OfRaft message) {
    hibernation.wakeUp(message.from().id());
    ready.step(message);
    earlyElection.onMessage(message);
  }

  private void onQuorumSilent(LongPredicate isStoreSilent) {
    if (ready.isRunning() && group.isLeader()) {
      node.stepDownIfSilent(id -> {
        var peer = stateMachine.peer(id);
        return peer != null && isStoreSilent.test(peer.store());
      });
      // Only now, because a leader that wakes up sends heartbeats.
      hibernation.wakeUp(group.self().id());
    }
  }

  /// Whether this peer follows a leader on `store`.
  private boolean isLeaderOn(long store) {
    long leader = node.leader();
    var peer = leader == 0 || leader == group.self().id() ? null : stateMachine.peer(leader);
    return peer != null && peer.store() == store;
  }

  @Override
  public void tick() {
    if (ready.isRunning()) {
      node.tick();
      stateMachine.onTick();
      // This tick's heartbeats go first: after a request to hibernate they would wake the group.
      hibernation.tick(ready::handleReady);
    }
  }

  @Override
  public void endTurn() {
    ready.observeApplied();
    stateMachine.onTurnEnd();
    ready.handleReady();
    group.progress().setCommit(node.heardCommit());
    if (node.awaitsApplied()) {
      group.watchApplied();
    }
  }
}
