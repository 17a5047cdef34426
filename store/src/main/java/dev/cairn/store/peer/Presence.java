package dev.cairn.store.peer;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.store.read.Serving;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a peer is to others: its Region, in which capacity it serves, from what data. They see it
/// as [Serving], published whenever one of these changes.
///
/// Thread: the peer's poller.
final class Presence {
  private final Group group;
  private final PeerServices services;
  private final Lease lease;
  private Region region;
  private boolean initialized;
  private boolean halted;
  private long mergedInto;
  private Serving.Data data;
  private Serving serving;

  Presence(Group group, PeerServices services, Lease lease, Region region, boolean initialized) {
    this.group = group;
    this.services = services;
    this.lease = lease;
    this.region = region;
    this.initialized = initialized;
    this.data = newData();
    this.serving = new Serving(region, standing(0, null), data);
  }

  /// The Region as of what is in force here.
  Region region() {
    return region;
  }

  /// The Region's other peers.
  List<PeerRef> otherPeers() {
    return region.peers().stream()
        .filter(peer -> peer.id() != group.self().id())
        .map(peer -> new PeerRef(peer.id(), peer.store(), peer.isLearner()))
        .toList();
  }

  /// Which description of the Region this peer has, and how full its store is.
  GroupStamp stamp() {
    var epoch = region.epoch();
    return new GroupStamp(epoch.confVer(), epoch.version(), services.host().diskUsage());
  }

  /// The Region has data here, otherwise it waits for a snapshot.
  boolean isInitialized() {
    return initialized;
  }

  /// Whether this peer has no part in its Region any more.
  boolean isHalted() {
    return halted;
  }

  /// As it was published last.
  Serving serving() {
    return serving;
  }

  /// The Region is another one from now on; published by [#publish].
  void becomes(Region now) {
    region = now;
  }

  /// The Region is in a flashback, or in none any more. Others hear of it once nobody is served
  /// otherwise here.
  void flashback(PeerCommand.FlashbackApplied step) {
    region = step.region();
    publish();
    group.reportApplied(step.index(), null);
    group.submitApply(step.resume());
    step.waiting().forEach(waiter -> waiter.accept(WriteOutcome.Applied.INSTANCE));
  }

  /// Another Region is about to take this one's place; 0: none is.
  void mergedInto(long target) {
    mergedInto = target;
  }

  /// The Region has data from now on.
  void initialize(Region now) {
    region = now;
    initialized = true;
    data = newData();
  }

  /// No answer made from the data as it was gets out any more; what is read from now on does.
  void renewData() {
    data.takeAway();
    data = newData();
  }

  /// Nothing is read here any more.
  void takeDataAway() {
    data.takeAway();
    lease.giveUp();
  }

  /// Nothing is served or decided here any more.
  void halt() {
    halted = true;
    takeDataAway();
    group.halt();
  }

  /// Why nobody can read here just now, or null.
  @Nullable RegionError refuseReads() {
    return halted ? new RegionError.RegionNotFound(region.id()) : serving.refuseInMerge();
  }

  /// Others see from now on what is.
  void publish() {
    if (!halted) {
      serving = new Serving(region, standing(group.term(), region.peer(group.leader())), data);
      services.host().publish(serving);
    }
  }

  private Serving.Standing standing(long term, @Nullable Peer leader) {
    var self = region.peer(group.self().id());
    var known =
        self != null ? self : new Peer(group.self().id(), group.self().store(), Peer.Role.LEARNER);
    return new Serving.Standing(known, term, leader, initialized, mergedInto);
  }

  private Serving.Data newData() {
    return new Serving.Data(services.engine(), lease, group::applied, services.safePoints()::get);
  }
}
