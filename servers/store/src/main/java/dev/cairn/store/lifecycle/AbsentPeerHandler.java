package dev.cairn.store.lifecycle;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.raft.Message;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.message.PeerMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.LocalPeerState;
import java.util.Optional;

/// Handles messages for peers that are not open on this store: creates the peer, waits for the
/// split that will create it, or replies from its tombstone.
///
/// Thread: one pool thread, since it reads the engine.

public final class AbsentPeerHandler {
  private final PeerServices services;
  private final MultiRaft<PeerMessage, ApplyResult> multiRaft;
  private final PeerRegistry registry;
  private final PendingPeerCreations pendingPeers;

  public AbsentPeerHandler(
      PeerServices services, PeerRegistry registry, PendingPeerCreations pendingPeers) {
    this.services = services;
    this.multiRaft = services.multiRaft();
    this.registry = registry;
    this.pendingPeers = pendingPeers;
  }

  /// Returns false if the message is dropped.
  public boolean onRaftMessage(GroupMessage.OfRaft message) {
    if (multiRaft.deliver(message)) {
      // The peer was created while the message waited.
      return true;
    }
    long region = message.group();
    long openPeer = multiRaft.peerOf(region);
    if (openPeer != 0) {
      if (openPeer < message.to().id()) {
        multiRaft.trySend(region, new LifecycleMessage.Removed(message.epoch()));
      }
      return false;
    }
    var tombstone = tombstoneOf(message);
    if (tombstone.isPresent()) {
      if (message.message() instanceof Message.VoteRequest) {
        replyFromTombstone(message, tombstone.get());
      }
      return false;
    }
    if (!createsPeer(message.message())) {
      return false;
    }
    return awaitSplit(message)
        || (pendingPeers.runIfNotPending(
                region, () -> registry.openUninitialized(region, message.to()))
            && multiRaft.deliver(message));
  }

  /// Answers a hibernated peer that is looking for its leader.
  public void onHibernationMessage(GroupMessage.Hibernate message) {
    tombstoneOf(message).ifPresent(tombstone -> replyFromTombstone(message, tombstone));
  }

  /// The leader's store splits first, and its new peers request votes at once, often before this
  /// store knows of the split.
  private boolean awaitSplit(GroupMessage.OfRaft message) {
    return message.message() instanceof Message.VoteRequest
        && pendingPeers.runAfterCreate(
            message.group(),
            () -> multiRaft.peerOf(message.group()) == 0 && isInOlderRegion(message),
            () -> multiRaft.deliver(message));
  }

  private boolean isInOlderRegion(GroupMessage.OfRaft message) {
    return message.keys() != null
        && services.regions().isCoveredByOlderRegion(message.keys(), message.epoch().version());
  }

  private Optional<LocalPeerState> tombstoneOf(GroupMessage message) {
    return services
        .localState(message.group())
        .filter(known -> known.isTombstone() && message.to().id() <= known.peerId());
  }

  /// Tells a stale sender that it was removed, or that its Region was merged into another.
  private void replyFromTombstone(GroupMessage message, LocalPeerState tombstone) {
    var last = tombstone.region();
    var senderEpoch = new Epoch(message.epoch().confVer(), message.epoch().version());
    var transport = services.transport();
    var merge = tombstone.merge();
    if (merge != null) {
      var target = finalTarget(merge.target());
      transport.send(
          new GroupMessage.Merged(
              message.group(), message.to(), message.from(), epochOf(target), target.id()));
    } else if (senderEpoch.isOlderThan(last.epoch()) && last.peer(message.from().id()) == null) {
      transport.send(
          new GroupMessage.Removed(message.group(), message.to(), message.from(), epochOf(last)));
    }
    transport.flush();
  }

  private static MessageEpoch epochOf(Region region) {
    return new MessageEpoch(region.epoch().confVer(), region.epoch().version());
  }

  /// Follows the later merges of a merge target.
  private Region finalTarget(Region target) {
    var merge =
        services
            .localState(target.id())
            .filter(LocalPeerState::isTombstone)
            .map(LocalPeerState::merge)
            .orElse(null);
    return merge == null ? target : finalTarget(merge.target());
  }

  private static boolean createsPeer(Message message) {
    return switch (message) {
      case Message.Append _,
          Message.Heartbeat _,
          Message.InstallSnapshot _,
          Message.VoteRequest _ ->
          true;
      case Message.AppendReply _,
          Message.HeartbeatReply _,
          Message.VoteReply _,
          Message.TimeoutNow _,
          Message.ReadIndexRequest _,
          Message.ReadIndexReply _ ->
          false;
    };
  }
}
