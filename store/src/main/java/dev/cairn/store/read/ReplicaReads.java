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
import dev.cairn.store.disk.DiskRoom;
import dev.cairn.store.peer.RegionMap;
import dev.cairn.store.peer.Serving;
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
/// **Stale read** ([dev.cairn.engine.replicated.ReadFrom.Past]). A scan of this store's locks
/// yields each Region's resolved ts, which is sent to the other replicas with the index that they
/// must have applied. It is valid forever if this peer
///
/// - was the only possible leader at some time after the timestamp was allocated: its lease is
///   valid, or the receiver still follows it and the two form a quorum. The latter covers
///   hibernated Regions, which have no lease;
/// - had applied all entries of earlier leaders before the scan;
/// - led until the scan ended, so that no abandoned write can still be applied.
///
/// Thread-safe, except [#tell].
public final class ReplicaReads {
  private static final int GROUPS_MAX = 2_000;

  private final long store;
  private final RegionMap regions;
  private final Transport transport;
  private final DiskRoom disk;
  private final Clock clock;
  private final Groups groups;
  private volatile ReadGuard guard = ReadGuard.OPEN;

  /// The term of each Region that has been led here continuously since before the last scan.
  private Map<Long, Long> settled = Map.of();

  /// The Raft state that is needed of a Region.
  ///
  /// @param rests whether the local peer is hibernated, so that its published state is current
  /// @param committed the commit index, which covers everything visible in the engine
  public record Groups(LongPredicate rests, LongUnaryOperator committed) {}

  public ReplicaReads(
      long store,
      RegionMap regions,
      Transport transport,
      DiskRoom disk,
      Clock clock,
      Groups groups) {
    this.store = store;
    this.regions = regions;
    this.transport = transport;
    this.disk = disk;
    this.clock = clock;
    this.groups = groups;
  }

  public void guard(ReadGuard by) {
    guard = by;
  }

  /// Returns true if the message is a read index request that Raft must not see. One that the guard
  /// blocks is answered with the lock.
  public boolean holds(GroupMessage.OfRaft message) {
    var intent = message.intent();
    if (intent == null || !(message.message() instanceof Message.ReadIndexRequest request)) {
      return false;
    }
    var serving = regions.get(message.group());
    byte[] why = serving == null ? null : guard.obstacle(serving.region(), intent);
    if (serving != null && why != null) {
      var epoch = serving.region().epoch();
      var stamp = new MessageEpoch(epoch.confVer(), epoch.version(), disk.own());
      transport.send(
          new GroupMessage.ReadIndexRejected(
              message.group(), message.to(), message.from(), stamp, request.id(), why));
      transport.flush();
    }
    return serving == null || why != null;
  }

  /// Publishes the resolved ts of Regions, given as they were when the scan began. Call it from one
  /// thread.
  public void tell(Map<RegionView, Long> resolved) {
    var before = settled;
    var now = new HashMap<Long, Long>();
    var news = new TreeMap<Long, List<GroupResolvedTs>>();
    resolved.forEach((view, timestamp) -> {
      var serving = stillLed(view);
      if (serving != null) {
        long region = view.region().id();
        now.put(region, view.term());
        if (before.getOrDefault(region, 0L) == view.term()) {
          tell(serving, timestamp, news);
        }
      }
    });
    settled = now;
    news.forEach(this::send);
    transport.flush();
  }

  /// The current delegate, if this peer has led the Region throughout, in the same term and epoch
  /// version.
  private @Nullable Serving stillLed(RegionView then) {
    var serving = regions.get(then.region().id());
    if (serving == null || !serving.hasHeldLease()) {
      return null;
    }
    // Read again: the lease may belong to a later term, which is published before it has a lease.
    var now = regions.get(then.region().id());
    boolean same =
        now != null
            && now.standing().leads()
            && now.term() == then.term()
            && now.region().epoch().version() == then.region().epoch().version();
    return same ? now : null;
  }

  private void tell(Serving serving, long timestamp, Map<Long, List<GroupResolvedTs>> news) {
    var region = serving.region();
    long version = region.epoch().version();
    // Not the applied index, which may lag the engine: the scan may have seen a lock released by a
    // commit above it.
    long index = groups.committed().applyAsLong(region.id());
    boolean certain = serving.leaseHolds(clock.monotonicNanos());
    if (certain) {
      serving.learnPast(version, index, timestamp);
    }
    if (!certain && !groups.rests().test(region.id())) {
      return;
    }
    long term = certain ? 0 : serving.term();
    for (var peer : region.peers()) {
      long other = peer.store();
      boolean isEnough =
          certain || region.hasQuorumWithout(third -> third != store && third != other);
      if (other != store && isEnough) {
        news.computeIfAbsent(other, _ -> new ArrayList<>())
            .add(new GroupResolvedTs(region.id(), version, index, timestamp, term));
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
  public void hear(GroupMessage.ResolvedTs message) {
    for (var group : message.groups()) {
      var serving = regions.get(group.group());
      if (serving != null && (group.term() == 0 || follows(serving, group, message.from()))) {
        serving.learnPast(group.version(), group.index(), group.timestamp());
      }
    }
  }

  private static boolean follows(Serving serving, GroupResolvedTs group, PeerRef sender) {
    var leader = serving.standing().leader();
    return serving.term() == group.term() && leader != null && leader.store() == sender.store();
  }

  /// The minimum of `led` and the safe ts of the Regions led elsewhere. Values of 0 (unknown) are
  /// ignored.
  public long safeTimestamp(long led) {
    long earliest = led;
    for (var serving : regions.all()) {
      long past = serving.standing().leads() ? 0 : serving.past();
      if (past != 0 && (earliest == 0 || Long.compareUnsigned(past, earliest) < 0)) {
        earliest = past;
      }
    }
    return earliest;
  }
}
