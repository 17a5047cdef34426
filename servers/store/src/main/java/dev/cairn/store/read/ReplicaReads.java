package dev.cairn.store.read;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.ReadGuard;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupResolvedTs;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.raft.Message;
import dev.cairn.store.disk.DiskUsageTracker;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.peer.RegionMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Supports reads on followers: checks their read index requests for locks, and distributes the
/// resolved ts.
///
/// **Follower read** ([dev.cairn.engine.replicated.ReadFrom.AnyReplica]). The read index request
/// says what will be read, and the [ReadGuard] checks it before Raft sees it. Raft confirms
/// leadership afterwards, so a deposed leader's check does not count.
///
/// **Stale read** ([dev.cairn.engine.replicated.ReadFrom.Stale]). A scan of this store's locks
/// yields each Region's resolved ts, which is sent to the other replicas with the index that they
/// must have applied. It is valid forever if this peer
///
/// - was the only possible leader at some time after the timestamp was allocated: its lease is
///   valid, or the receiver still follows it and the two form a quorum. The latter covers
///   hibernated Regions, which have no lease. Any other leader without one waits until a quorum has
///   acknowledged a later heartbeat;
/// - had applied all entries of earlier leaders before the scan;
/// - led until the scan ended, so that no abandoned write can still be applied.
///
/// Thread-safe, except [#publishResolvedTs].
public final class ReplicaReads {
  private static final int GROUPS_MAX = 2_000;

  private final long store;
  private final RegionMap regions;
  private final Transport transport;
  private final DiskUsageTracker disk;
  private final Clock clock;
  private final RaftState groups;
  private volatile ReadGuard guard = ReadGuard.OPEN;

  /// The term of each Region that has been led here continuously since before the last scan.
  private Map<Long, Long> leaderTerms = Map.of();

  /// The results of the last scan that were withheld for lack of a lease, by Region.
  private Map<Long, Withheld> withheld = Map.of();

  private record Withheld(GroupResolvedTs resolved, long sinceNanos) {}

  /// The Raft state that is needed of a Region.
  ///
  /// @param isHibernated whether the local peer is hibernated, so that its published state is
  ///   current
  /// @param commitIndex the commit index, which covers everything visible in the engine
  public record RaftState(LongPredicate isHibernated, LongUnaryOperator commitIndex) {}

  public ReplicaReads(
      long store,
      RegionMap regions,
      Transport transport,
      DiskUsageTracker disk,
      Clock clock,
      RaftState groups) {
    this.store = store;
    this.regions = regions;
    this.transport = transport;
    this.disk = disk;
    this.clock = clock;
    this.groups = groups;
  }

  public void setGuard(ReadGuard readGuard) {
    guard = readGuard;
  }

  /// Returns true if the message is a read index request that Raft must not see. One that the guard
  /// blocks is answered with the lock.
  public boolean interceptReadIndex(GroupMessage.OfRaft message) {
    var intent = message.intent();
    if (intent == null || !(message.message() instanceof Message.ReadIndexRequest request)) {
      return false;
    }
    var delegate = regions.get(message.group());
    byte[] lock = delegate == null ? null : guard.obstacle(delegate.region(), intent);
    if (delegate != null && lock != null) {
      var epoch = delegate.region().epoch();
      var stamp = new MessageEpoch(epoch.confVer(), epoch.version(), disk.localUsage());
      transport.send(
          new GroupMessage.ReadIndexRejected(
              message.group(), message.to(), message.from(), stamp, request.id(), lock));
      transport.flush();
    }
    return delegate == null || lock != null;
  }

  /// Publishes the resolved ts of Regions, given as they were when the scan began. Call it from one
  /// thread.
  public void publishResolvedTs(Map<RegionView, Long> resolved) {
    var before = leaderTerms;
    var now = new HashMap<Long, Long>();
    var nowWithheld = new HashMap<Long, Withheld>();
    var updatesByStore = new TreeMap<Long, List<GroupResolvedTs>>();
    resolved.forEach((view, resolvedTs) -> {
      var delegate = currentIfStillLeader(view);
      if (delegate != null) {
        long region = view.region().id();
        now.put(region, view.term());
        if (before.getOrDefault(region, 0L) == view.term()) {
          publishResolvedTs(delegate, resolvedTs, nowWithheld, updatesByStore);
        }
      }
    });
    leaderTerms = now;
    withheld = nowWithheld;
    updatesByStore.forEach(this::send);
    transport.flush();
  }

  /// The current delegate, if this peer has led the Region throughout, in the same term and epoch
  /// version.
  private @Nullable ReadDelegate currentIfStillLeader(RegionView scanned) {
    var delegate = regions.get(scanned.region().id());
    if (delegate == null || !delegate.hasHeldLease()) {
      return null;
    }
    // Read again: the lease may belong to a later term, which is published before it has a lease.
    var now = regions.get(scanned.region().id());
    boolean same =
        now != null
            && now.role().isLeader()
            && now.term() == scanned.term()
            && now.region().epoch().version() == scanned.region().epoch().version();
    return same ? now : null;
  }

  private void publishResolvedTs(
      ReadDelegate delegate,
      long resolvedTs,
      Map<Long, Withheld> nowWithheld,
      Map<Long, List<GroupResolvedTs>> updatesByStore) {
    var region = delegate.region();
    long version = region.epoch().version();
    // Not the applied index, which may lag the engine: the scan may have seen a lock released by a
    // commit above it.
    long index = groups.commitIndex().applyAsLong(region.id());
    var resolved = new GroupResolvedTs(region.id(), version, index, resolvedTs, 0);
    long nowNanos = clock.monotonicNanos();
    if (delegate.hasValidLease(nowNanos)) {
      publish(delegate, resolved, updatesByStore);
    } else if (groups.isHibernated().test(region.id())) {
      var ifFollowed =
          new GroupResolvedTs(region.id(), version, index, resolvedTs, delegate.term());
      publish(delegate, ifFollowed, updatesByStore);
    } else {
      // While a quorum promises no lease, each acknowledged heartbeat gives one of length zero.
      nowWithheld.put(region.id(), new Withheld(resolved, nowNanos));
      var earlier = withheld.get(region.id());
      if (earlier != null
          && earlier.resolved().version() == version
          && delegate.hasValidLease(earlier.sinceNanos())) {
        publish(delegate, earlier.resolved(), updatesByStore);
      }
    }
  }

  private void publish(
      ReadDelegate delegate,
      GroupResolvedTs resolved,
      Map<Long, List<GroupResolvedTs>> updatesByStore) {
    var region = delegate.region();
    boolean hasLease = resolved.term() == 0;
    if (hasLease) {
      delegate.updateSafeTs(resolved.version(), resolved.index(), resolved.timestamp());
    }
    for (var peer : region.peers()) {
      long other = peer.store();
      boolean isLeaderProven =
          hasLease || region.hasQuorumWithout(third -> third != store && third != other);
      if (other != store && isLeaderProven) {
        updatesByStore.computeIfAbsent(other, _ -> new ArrayList<>()).add(resolved);
      }
    }
  }

  private void send(long to, List<GroupResolvedTs> groups) {
    var from = new PeerRef(0, store, false);
    for (int begin = 0; begin < groups.size(); begin += GROUPS_MAX) {
      var part = groups.subList(begin, Math.min(groups.size(), begin + GROUPS_MAX));
      transport.send(new GroupMessage.ResolvedTs(from, new PeerRef(0, to, false), part));
    }
  }

  /// Handles the resolved ts of the Regions that another store leads.
  public void onResolvedTs(GroupMessage.ResolvedTs message) {
    for (var group : message.groups()) {
      var delegate = regions.get(group.group());
      if (delegate != null && (group.term() == 0 || follows(delegate, group, message.from()))) {
        delegate.updateSafeTs(group.version(), group.index(), group.timestamp());
      }
    }
  }

  private static boolean follows(ReadDelegate delegate, GroupResolvedTs group, PeerRef sender) {
    var leader = delegate.role().leader();
    return delegate.term() == group.term() && leader != null && leader.store() == sender.store();
  }

  /// The minimum of `leaderResolvedTs` and the safe ts of the Regions led elsewhere. Values of 0
  /// (unknown) are ignored.
  public long minSafeTs(long leaderResolvedTs) {
    long earliest = leaderResolvedTs;
    for (var delegate : regions.all()) {
      long safeTs = delegate.role().isLeader() ? 0 : delegate.safeTs();
      if (safeTs != 0 && (earliest == 0 || Long.compareUnsigned(safeTs, earliest) < 0)) {
        earliest = safeTs;
      }
    }
    return earliest;
  }

  /// The lowest safe ts of all replicas here: 0 if one is unknown, 2^64-1 if there are none.
  public long replicaSafeTs() {
    long earliest = -1;
    for (var delegate : regions.all()) {
      long safeTs = delegate.safeTs();
      earliest = Long.compareUnsigned(safeTs, earliest) < 0 ? safeTs : earliest;
    }
    return earliest;
  }
}
