package dev.cairn.multiraft.group;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the recipient's store and the group's epoch to outgoing Raft messages.
///
/// Thread: the group's poller.

final class MessageAddresser {
  private static final int CACHED_PEERS_MAX = 16;

  private final Group group;
  private final RaftStateMachine<?, ?> stateMachine;
  private final LeasePromise promise;

  /// Senders that the state machine does not know, such as the leader of an uninitialized peer.
  private final LinkedHashMap<Long, PeerRef> peerCache = new LinkedHashMap<>();

  MessageAddresser(Group group, RaftStateMachine<?, ?> stateMachine, LeasePromise promise) {
    this.group = group;
    this.promise = promise;
    this.stateMachine = stateMachine;
  }

  /// Remembers where to send replies to `sender`.
  void remember(PeerRef sender) {
    if (stateMachine.peer(sender.id()) != null) {
      return;
    }
    if (peerCache.size() >= CACHED_PEERS_MAX && !peerCache.containsKey(sender.id())) {
      peerCache.pollFirstEntry();
    }
    peerCache.put(sender.id(), sender);
  }

  /// Returns null if the recipient's store is unknown; to Raft that is a lost message.
  GroupMessage.@Nullable OfRaft address(Message message) {
    var to = stateMachine.peer(message.to());
    if (to == null) {
      to = peerCache.get(message.to());
    }
    if (to == null) {
      return null;
    }
    var keys = message instanceof Message.VoteRequest ? stateMachine.keyRange() : null;
    var intent =
        message instanceof Message.ReadIndexRequest request
            ? stateMachine.readIntent(request.id())
            : null;
    int lease = leaseMillis(message);
    return new GroupMessage.OfRaft(
        group.id(), group.self(), to, stateMachine.stamp(), message, keys, intent, null, lease);
  }

  private int leaseMillis(Message message) {
    if (message instanceof Message.Heartbeat) {
      return stateMachine.leaseMillis();
    }
    return message instanceof Message.HeartbeatReply ? promise.millis() : 0;
  }

  List<GroupMessage> addressAll(List<Message> messages) {
    var addressed = new ArrayList<GroupMessage>(messages.size());
    for (var message : messages) {
      var groupMessage = address(message);
      if (groupMessage != null) {
        addressed.add(groupMessage);
      }
    }
    return addressed;
  }
}
