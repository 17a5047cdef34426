package dev.cairn.store.heartbeat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.Status;
import dev.cairn.store.confchange.ConfChangeHandler;
import dev.cairn.store.confchange.ConfChangeValidator;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.RegionBuckets;
import dev.cairn.store.pd.RegionReport;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.RegionSize;
import dev.cairn.store.write.WriteQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sends a leader's Region heartbeats to PD: periodically, and at once after a change that PD acts
/// on.
///
/// Thread: the peer's poller; only a leader's is used.
public final class RegionHeartbeatReporter {
  /// A peer that lags by more entries than this is reported as pending.
  private static final long LAG_ENTRIES_MAX = 1024;

  private static final RegionSize UNKNOWN = new RegionSize(0, 0, 0);

  private final PeerServices services;
  private final LocalPeer local;
  private final Group group;
  private final ConfChangeHandler confChange;
  private final Runnable refreshSize;
  private final Clock clock;
  private final PdGateway pd;
  private final Map<Long, Long> lastMessageNanos = new HashMap<>();
  private List<Peer> pendingReported = List.of();
  private RegionSize size = UNKNOWN;
  private List<Key> bucketKeys = List.of();
  private long bucketVersion;
  private int ticksSinceReport;
  private final RegionFlowTracker flowTracker;

  /// @param refreshSize starts a split check if one is due, for a hibernated Region that gets no
  ///   ticks
  public RegionHeartbeatReporter(
      LocalPeer local, WriteQueue writes, ConfChangeHandler confChange, Runnable refreshSize) {
    this.services = local.services();
    this.local = local;
    this.group = local.group();
    this.confChange = confChange;
    this.refreshSize = refreshSize;
    this.flowTracker =
        new RegionFlowTracker(writes, () -> local.delegate().load(), services.clock());
    this.clock = services.clock();
    this.pd = services.pd();
  }

  /// Restarts the down-peer timers, after an election or hibernation.
  public void resetPeerTimers() {
    lastMessageNanos.clear();
    for (var peer : local.region().peers()) {
      onPeerMessage(peer.id());
    }
  }

  /// Records a split check's result, and sends a heartbeat if the size was unknown or the buckets
  /// have changed. To PD, a size of 0 means unknown.
  public void onSizeChecked(RegionSize checked, List<Key> buckets) {
    boolean bucketsChanged = !buckets.equals(bucketKeys);
    boolean wasUnknown = size.equals(UNKNOWN);
    if (bucketsChanged) {
      bucketKeys = buckets;
      bucketVersion++;
    }
    size = new RegionSize(Math.max(1, checked.bytes()), checked.keys(), checked.versions());
    if (wasUnknown || bucketsChanged) {
      send();
    }
  }

  /// Marks the size as unknown, because the Region's range has changed.
  public void invalidateSize() {
    size = UNKNOWN;
    bucketKeys = List.of();
  }

  /// Whether the last heartbeat reported no pending peers.
  public boolean isUpToDate() {
    return pendingReported.isEmpty();
  }

  /// Records that a message has arrived from `peer`.
  public void onPeerMessage(long peer) {
    lastMessageNanos.put(peer, clock.monotonicNanos());
  }

  public void tick() {
    if (!group.isLeader() || confChange.isUnconfirmed()) {
      return;
    }
    var region = local.region();
    var self = local.delegate().role().self();
    var status = group.status();
    ticksSinceReport++;
    var config = services.raftstore();
    if (ticksSinceReport >= config.ticks(config.pdHeartbeatTickInterval())
        || !pendingPeers(region, self, status).equals(pendingReported)) {
      report(region, self, status);
    }
  }

  /// Sends a heartbeat now, if this peer is the leader and no conf change is unconfirmed.
  public void send() {
    if (local.isStopped() || !group.isLeader() || confChange.isUnconfirmed() || local.isRemoved()) {
      return;
    }
    if (group.isHibernated()) {
      // Hibernated peers send nothing, but all are healthy, or the Region would have woken up.
      resetPeerTimers();
      refreshSize.run();
    }
    report(local.region(), local.delegate().role().self(), group.status());
  }

  private void report(Region region, Peer self, Status status) {
    ticksSinceReport = 0;
    pendingReported = pendingPeers(region, self, status);
    pd.regionHeartbeat(
        new RegionReport(
            region,
            self,
            status.term(),
            downPeers(region, self),
            pendingReported,
            size.bytes(),
            size.keys(),
            flowTracker.takeSinceLastReport()));
    if (!bucketKeys.isEmpty()) {
      // The term is in the high bits, so the next leader starts with a greater version.
      if (bucketVersion >>> Integer.SIZE != status.term()) {
        bucketVersion = status.term() << Integer.SIZE;
      }
      pd.reportBuckets(new RegionBuckets(region.id(), bucketVersion, bucketKeys));
    }
    local.delegate().setBucketsVersion(bucketKeys.isEmpty() ? 0 : bucketVersion);
  }

  private List<RegionReport.DownPeer> downPeers(Region region, Peer self) {
    var down = new ArrayList<RegionReport.DownPeer>();
    long now = clock.monotonicNanos();
    for (var peer : region.peers()) {
      long silentNanos = now - lastMessageNanos.computeIfAbsent(peer.id(), _ -> now);
      if (peer.id() != self.id()
          && silentNanos > services.raftstore().maxPeerDownDuration().toNanos()) {
        down.add(new RegionReport.DownPeer(peer, silentNanos / 1_000_000_000L));
      }
    }
    return down;
  }

  private static List<Peer> pendingPeers(Region region, Peer self, Status status) {
    var pending = new ArrayList<Peer>();
    for (var peer : region.peers()) {
      long match = ConfChangeValidator.matchIndex(status, peer);
      boolean lags = match == 0 || match + LAG_ENTRIES_MAX < status.commit();
      if (peer.id() != self.id() && lags) {
        pending.add(peer);
      }
    }
    return pending;
  }
}
