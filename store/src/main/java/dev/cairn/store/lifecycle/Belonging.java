package dev.cairn.store.lifecycle;

import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.raft.Message;
import dev.cairn.store.message.LifecycleMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether a peer still belongs to its Region: asks PD and the others when it has heard of no
/// leader for long, and judges what others say of it.
///
/// Thread: the peer's poller.
public final class Belonging {
  private static final Logger log = LoggerFactory.getLogger(Belonging.class);

  private final Group group;
  private final PeerServices services;
  private final LocalPeer peer;
  private Epoch introduced = new Epoch(0, 0);
  private int ticksWithoutLeader;

  public Belonging(LocalPeer peer) {
    this.peer = peer;
    this.group = peer.group();
    this.services = peer.services();
  }

  /// False for a message from a peer that has been removed. If it asks for something, the leader
  /// tells it so, once a quorum knows of the last configuration change.
  public boolean admits(GroupMessage message, boolean isChanging) {
    var theirs = new Epoch(message.stamp().confVer(), message.stamp().version());
    if (!peer.isInitialized()) {
      introduced = introduced.isOlderThan(theirs) ? theirs : introduced;
      return true;
    }
    var region = peer.region();
    if (region.peer(message.from().id()) != null || !theirs.isOlderThan(region.epoch())) {
      return true;
    }
    boolean asks =
        message instanceof GroupMessage.Rest
            || (message instanceof GroupMessage.OfRaft raft
                && raft.message() instanceof Message.VoteRequest);
    if (asks && group.leads() && !isChanging) {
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
    var config = services.config();
    var patience = peer.isRemoved() ? config.regionHeartbeat() : config.maxLeaderMissing();
    if (ticksWithoutLeader % config.ticks(patience) == 0) {
      log.atInfo().addKeyValue("region", group.id()).log("no leader for long, asking PD");
      services
          .pd()
          .askRegion(group.id(), known -> peer.send(new LifecycleMessage.RegionFromPd(known)));
      // Of a Region that has ended, PD knows nothing: the tombstones of the others do.
      group.wakeOthers();
    }
  }

  /// The Region as of which this peer has to go, because somebody who knows a newer one says that
  /// it was removed; or null.
  @Nullable Region lastAccordingTo(GroupStamp stamp) {
    var region = peer.region();
    var newer = new Epoch(stamp.confVer(), stamp.version());
    boolean knewAlready = peer.isRemoved() && !newer.isOlderThan(region.epoch());
    return !peer.isInitialized() || region.epoch().isOlderThan(newer) || knewAlready
        ? region
        : null;
  }

  /// The same of what PD says. It may not have heard yet of the change that added this peer, so
  /// what it says counts from the epoch on that this peer knows of. One without data knows of that
  /// of whoever speaks to it.
  @Nullable Region lastAccordingTo(Optional<Region> known) {
    var region = peer.region();
    var mine = peer.isInitialized() ? region.epoch() : introduced;
    return known.isPresent()
            && !known.get().epoch().isOlderThan(mine)
            && known.get().peer(group.self().id()) == null
        ? new Region(region.id(), region.range(), known.get().epoch(), known.get().peers())
        : null;
  }
}
