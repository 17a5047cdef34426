package dev.cairn.store.lifecycle;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.raft.Message;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects a stale peer, one that was removed from its Region without learning of it. It asks PD
/// and the other peers when the leader has been missing for long, and evaluates their responses.
///
/// Thread: the peer's poller.
public final class StalePeerChecker {
  private static final Logger log = LoggerFactory.getLogger(StalePeerChecker.class);

  private final Group group;
  private final PeerServices services;
  private final LocalPeer peer;
  private Epoch newestSeenEpoch = new Epoch(0, 0);
  private int ticksWithoutLeader;

  public StalePeerChecker(LocalPeer peer) {
    this.peer = peer;
    this.group = peer.group();
    this.services = peer.services();
  }

  /// Returns false for a message from a stale peer. If that is a request, the leader notifies the
  /// sender of its removal, once a quorum knows of the last conf change.
  public boolean checkMessage(GroupMessage message, boolean confChangeUnconfirmed) {
    var senderEpoch = new Epoch(message.epoch().confVer(), message.epoch().version());
    if (!peer.isInitialized()) {
      newestSeenEpoch = newestSeenEpoch.isOlderThan(senderEpoch) ? senderEpoch : newestSeenEpoch;
      return true;
    }
    var region = peer.region();
    if (region.peer(message.from().id()) != null || !senderEpoch.isOlderThan(region.epoch())) {
      return true;
    }
    boolean isRequest =
        message instanceof GroupMessage.Hibernate
            || (message instanceof GroupMessage.OfRaft raft
                && raft.message() instanceof Message.VoteRequest);
    if (isRequest && group.isLeader() && !confChangeUnconfirmed) {
      group.send(new GroupMessage.Removed(region.id(), group.self(), message.from(), peer.stamp()));
    }
    return false;
  }

  public void tick() {
    if (group.leader() != 0) {
      ticksWithoutLeader = 0;
      return;
    }
    ticksWithoutLeader++;
    var config = services.raftstore();
    var timeout =
        peer.isRemoved() ? config.pdHeartbeatTickInterval() : config.maxLeaderMissingDuration();
    if (ticksWithoutLeader % config.ticks(timeout) == 0) {
      log.atInfo()
          .addKeyValue("region", group.id())
          .log("leader missing for too long; asking PD whether this peer is stale");
      askPd();
      // PD forgets a merged Region, but the other peers' tombstones still answer for it.
      group.wakeOthers();
    }
  }

  void askPd() {
    services
        .pd()
        .getRegionAsync(
            group.id(), pdRegion -> peer.send(new LifecycleMessage.RegionFromPd(pdRegion)));
  }

  /// Evaluates a removal notice sent at epoch `stamp`. Returns the Region for this peer's tombstone
  /// if it is stale, otherwise null.
  @Nullable Region tombstoneIfStale(MessageEpoch stamp) {
    var region = peer.region();
    var senderEpoch = new Epoch(stamp.confVer(), stamp.version());
    boolean alreadyRemoved = peer.isRemoved() && !senderEpoch.isOlderThan(region.epoch());
    return !peer.isInitialized() || region.epoch().isOlderThan(senderEpoch) || alreadyRemoved
        ? region
        : null;
  }

  /// The same for PD's view. PD may not know yet of the conf change that added this peer, so its
  /// view counts only if it is at least as new as this peer's epoch. An uninitialized peer uses the
  /// newest epoch of the messages that it has received.
  @Nullable Region tombstoneIfStale(Optional<Region> pdRegion) {
    var region = peer.region();
    var localEpoch = peer.isInitialized() ? region.epoch() : newestSeenEpoch;
    var metrics = services.multiRaft().metrics();
    if (pdRegion.isEmpty()) {
      metrics.onPeerValidated("region not found");
      return null;
    }
    var known = pdRegion.get();
    if (known.epoch().isOlderThan(localEpoch)) {
      metrics.onPeerValidated("region epoch error");
      return null;
    }
    boolean isStale = known.peer(group.self().id()) == null;
    metrics.onPeerValidated(isStale ? "peer stale" : "peer valid");
    return isStale ? new Region(region.id(), region.range(), known.epoch(), known.peers()) : null;
  }
}
