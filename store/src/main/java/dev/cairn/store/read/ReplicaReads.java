package dev.cairn.store.read;

import dev.cairn.base.env.Clock;
import dev.cairn.engine.replicated.ReadGuard;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ResolvedGroup;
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

/// What replicas that do not lead need of their leader's store so that they can be read.
///
/// **The newest** ([dev.cairn.engine.replicated.ReadFrom.AnyReplica]). A follower's question how
/// far it must have come says what is going to be read; before Raft sees the question, the
/// [ReadGuard] here does. If the leader turns out not to lead any more, its answer does not count:
/// Raft confirms it afterwards.
///
/// **The past** ([dev.cairn.engine.replicated.ReadFrom.Past]). Whoever looks at all locks here
/// knows up to when a Region is complete, and that is told to its other replicas together with how
/// much they must have applied. It is true for good if this peer
///
/// - was the only one that could lead at some time after the timestamp was given out: its lease
///   holds, or the receiver still follows it and the two are a quorum. The latter is for Regions
///   that rest, which have no lease;
/// - had applied all that others proposed, before the look;
/// - led until the look was over, so that no write was given up that may yet be applied.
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

  /// Since before the last look, these Regions have been led here without a gap, in those terms.
  private Map<Long, Long> settled = Map.of();

  /// What is asked of Raft about a Region.
  ///
  /// @param rests whether its peer here rests: then what is published of it is all there is to know
  /// @param committed how far its log is committed, and no less than what the engine shows of it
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

  /// Whether a message is a question that Raft must not see, because the guard objects: then it is
  /// answered.
  public boolean holds(GroupMessage.OfRaft message) {
    var intent = message.intent();
    if (intent == null || !(message.message() instanceof Message.ReadIndexRequest request)) {
      return false;
    }
    var serving = regions.get(message.group());
    byte[] why = serving == null ? null : guard.obstacle(serving.region(), intent);
    if (serving != null && why != null) {
      var epoch = serving.region().epoch();
      var stamp = new GroupStamp(epoch.confVer(), epoch.version(), disk.own());
      transport.send(
          new GroupMessage.ReadHeld(
              message.group(), message.to(), message.from(), stamp, request.id(), why));
      transport.flush();
    }
    return serving == null || why != null;
  }

  /// These Regions, as they were led here when somebody began to look, are complete up to those
  /// timestamps. For one thread.
  public void tell(Map<RegionView, Long> resolved) {
    var before = settled;
    var now = new HashMap<Long, Long>();
    var news = new TreeMap<Long, List<ResolvedGroup>>();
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

  /// The Region, if it has been led from here in that term and shape all the time.
  private @Nullable Serving stillLed(RegionView then) {
    var serving = regions.get(then.region().id());
    if (serving == null || !serving.hasHeldLease()) {
      return null;
    }
    // Again: the lease may be that of a later term, which is published before it has one.
    var now = regions.get(then.region().id());
    boolean same =
        now != null
            && now.standing().leads()
            && now.term() == then.term()
            && now.region().epoch().version() == then.region().epoch().version();
    return same ? now : null;
  }

  private void tell(Serving serving, long timestamp, Map<Long, List<ResolvedGroup>> news) {
    var region = serving.region();
    long version = region.epoch().version();
    // Not how far it is applied: who looked may have seen more than that tells yet, such as that a
    // lock is gone, but not the commit that took it away.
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
            .add(new ResolvedGroup(region.id(), version, index, timestamp, term));
      }
    }
  }

  private void send(long to, List<ResolvedGroup> groups) {
    var from = new PeerRef(0, store, false);
    for (int begin = 0; begin < groups.size(); begin += GROUPS_MAX) {
      var part = groups.subList(begin, Math.min(groups.size(), begin + GROUPS_MAX));
      transport.send(new GroupMessage.Resolved(from, new PeerRef(0, to, false), part));
    }
  }

  /// What another store says of the Regions that it leads.
  public void hear(GroupMessage.Resolved message) {
    for (var group : message.groups()) {
      var serving = regions.get(group.group());
      if (serving != null && (group.term() == 0 || follows(serving, group, message.from()))) {
        serving.learnPast(group.version(), group.index(), group.timestamp());
      }
    }
  }

  private static boolean follows(Serving serving, ResolvedGroup group, PeerRef sender) {
    var leader = serving.standing().leader();
    return serving.term() == group.term() && leader != null && leader.store() == sender.store();
  }

  /// The earliest of `led` and of how far the other Regions here can be read without asking
  /// anybody. Those of which nothing is known do not count, nor does a `led` of 0.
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
