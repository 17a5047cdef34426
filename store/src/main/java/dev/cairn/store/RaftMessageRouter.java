package dev.cairn.store;

import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.MultiRaft;
import dev.cairn.multiraft.group.GroupMail;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.multiraft.transport.Inbound;
import dev.cairn.raft.Message;
import dev.cairn.store.life.Cradle;
import dev.cairn.store.peer.PeerCommand;
import dev.cairn.store.region.LocalStates;
import dev.cairn.store.region.PeerState;
import java.util.Optional;
import java.util.function.Predicate;

/// Routes the messages of other stores to the peers here. Thread-safe; never blocks, since it is
/// called on event loops. A message for an absent peer needs the engine, so it goes to a pool.
final class RaftMessageRouter implements Inbound {
  private final long store;
  private final Peers.Parts parts;
  private final MultiRaft multiRaft;
  private final Departures departures;
  private final Cradle cradle;
  private final Predicate<GroupMessage.OfRaft> createPeer;

  /// @param createPeer creates the peer that a message is for; returns whether one exists now
  RaftMessageRouter(
      Peers.Parts parts,
      Departures departures,
      Cradle cradle,
      Predicate<GroupMessage.OfRaft> createPeer) {
    this.store = parts.store();
    this.parts = parts;
    this.multiRaft = parts.multiRaft();
    this.departures = departures;
    this.cradle = cradle;
    this.createPeer = createPeer;
  }

  @Override
  public void deliver(GroupMessage message) {
    if (message.to().store() != store || departures.isLost(message.from().store())) {
      discard(message);
      return;
    }
    parts.vigil().heard(message.from().store());
    if (message.group() != 0) {
      parts.disk().heard(message.from().store(), message.stamp().disk());
    }
    switch (message) {
      case GroupMessage.Alive alive -> parts.vigil().onStatus(alive.from().store(), alive.status());
      case GroupMessage.Resolved resolved -> parts.reads().hear(resolved);
      case GroupMessage.ReadHeld held ->
          multiRaft.tell(held.group(), new PeerCommand.ReadHeld(held.read(), held.why()));
      case GroupMessage.Rest rest -> {
        boolean asks =
            rest.kind() == GroupMessage.Rest.Kind.WAKE
                || rest.kind() == GroupMessage.Rest.Kind.CHECK;
        if (!multiRaft.deliver(rest) && asks) {
          onPool(rest, () -> deadHere(rest).ifPresent(dead -> answerForTheDead(rest, dead)));
        }
      }
      case GroupMessage.OfRaft raft -> {
        if (raft.message() instanceof Message.Heartbeat heartbeat) {
          parts.evictor().onHeartbeat(raft.group(), heartbeat);
        }
        if (bringsEntries(raft) && !takesEntries()) {
          // To Raft, a message that got lost.
          discard(raft);
        } else if (!parts.reads().holds(raft) && !multiRaft.deliver(raft)) {
          onPool(raft, () -> deliverToNobody(raft));
        }
      }
      case GroupMessage.Removed removed -> {
        if (multiRaft.peerOf(removed.group()) == removed.to().id()) {
          multiRaft.tell(removed.group(), new PeerCommand.Removed(removed.stamp()));
        }
      }
      case GroupMessage.Merged merged -> {
        if (multiRaft.peerOf(merged.group()) == merged.to().id()) {
          multiRaft.tell(
              merged.group(), new PeerCommand.MergedElsewhere(merged.target(), merged.stamp()));
        }
      }
    }
  }

  private void onPool(GroupMessage message, Runnable handler) {
    if (!parts.absentPeerPool().tryExecute(handler)) {
      discard(message);
    }
  }

  private boolean takesEntries() {
    return parts.disk().takesEntries() && multiRaft.backlogBytes() <= parts.backlogBytesMax();
  }

  private static boolean bringsEntries(GroupMessage.OfRaft message) {
    return message.message() instanceof Message.Append append && !append.entries().isEmpty();
  }

  @Override
  public boolean takesSnapshots() {
    return parts.disk().own() == DiskUsage.NORMAL;
  }

  private void discard(GroupMessage message) {
    if (message instanceof GroupMessage.OfRaft raft && raft.received() != null) {
      parts.snapshots().discard(raft.received().directory());
    }
  }

  /// For a peer that is not here: one that was removed, one that comes after the one that is here,
  /// or a new one.
  private void deliverToNobody(GroupMessage.OfRaft message) {
    if (multiRaft.deliver(message)) {
      // The peer was created while the message waited.
      return;
    }
    long here = multiRaft.peerOf(message.group());
    if (here != 0) {
      if (here < message.to().id()) {
        multiRaft.tell(message.group(), new PeerCommand.Removed(message.stamp()));
      }
      discard(message);
      return;
    }
    var dead = deadHere(message);
    if (dead.isPresent()) {
      if (message.message() instanceof Message.VoteRequest) {
        answerForTheDead(message, dead.get());
      }
      discard(message);
    } else if (!bringsToLife(message.message())) {
      discard(message);
    } else if (!waitsForBirth(message)
        && !(cradle.ifFree(message.group(), () -> createPeer.test(message))
            && multiRaft.deliver(message))) {
      discard(message);
    }
  }

  /// The leader's store divides a Region first, and its new peers ask for votes at once: before
  /// this store has divided it, or before it knows that it will.
  private boolean waitsForBirth(GroupMessage.OfRaft message) {
    return message.message() instanceof Message.VoteRequest
        && cradle.whenBorn(
            message.group(),
            () -> multiRaft.peerOf(message.group()) == 0 && isPartOfAnother(message),
            () -> multiRaft.deliver(message));
  }

  /// Whether an older description of another Region, that is here, holds the keys.
  private boolean isPartOfAnother(GroupMessage.OfRaft message) {
    return message.keys() != null
        && parts.regions().isHeldByOlder(message.keys(), message.stamp().version());
  }

  private Optional<PeerState> deadHere(GroupMessage message) {
    return LocalStates.peer(parts.engine(), message.group())
        .filter(known -> known.isTombstone() && message.to().id() <= known.peerId());
  }

  /// Whoever asks for a vote or a leader does not know that it is over: that it was removed, or
  /// that the whole Region has become a part of another one.
  private void answerForTheDead(GroupMessage message, PeerState dead) {
    var last = dead.region();
    var stamp = new GroupStamp(last.epoch().confVer(), last.epoch().version());
    var theirs = new Epoch(message.stamp().confVer(), message.stamp().version());
    var merge = dead.merge();
    if (merge != null) {
      var target = whereItIsNow(merge.target());
      var since = new GroupStamp(target.epoch().confVer(), target.epoch().version());
      parts
          .transport()
          .send(
              new GroupMessage.Merged(
                  message.group(), message.to(), message.from(), since, target.id()));
    } else if (theirs.isOlderThan(last.epoch()) && last.peer(message.from().id()) == null) {
      parts
          .transport()
          .send(new GroupMessage.Removed(message.group(), message.to(), message.from(), stamp));
    }
    parts.transport().flush();
  }

  /// The target may have ended in another one since.
  private Region whereItIsNow(Region target) {
    var dead = LocalStates.peer(parts.engine(), target.id()).filter(PeerState::isTombstone);
    var next = dead.map(PeerState::merge).orElse(null);
    return next == null ? target : whereItIsNow(next.target());
  }

  private static boolean bringsToLife(Message message) {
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

  @Override
  public void unreachable(long group, long peer) {
    multiRaft.post(group, new GroupMail.Unreachable(peer));
  }

  @Override
  public void removed(long other) {
    departures.add(other);
  }
}
