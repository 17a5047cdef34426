package dev.cairn.store.merge;

import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.raft.PeerStatus;
import dev.cairn.raft.ProposeResult;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.store.command.CommitMerge;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.command.PrepareMerge;
import dev.cairn.store.command.RollbackMerge;
import dev.cairn.store.message.MergeMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.MergeState;
import dev.cairn.store.region.PeerState;
import dev.cairn.store.report.RegionOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A peer's side of its Region's becoming a part of the one beside it.
///
/// 1. The leader makes sure that no peer lags by more than a little, and proposes [PrepareMerge].
/// 2. Each peer that has applied that offers the end of its log to the target's peer on its store;
///    the one that leads there proposes [CommitMerge].
/// 3. If a peer sees that the target has become another one without taking this Region over, it
///    never will, and the leader proposes [RollbackMerge]. The word of a target's peer counts here
///    for what it has applied, not for what it has heard.
///
/// Thread: the peer's poller.
final class MergeSource {
  private static final Logger log = LoggerFactory.getLogger(MergeSource.class);
  private static final int TAIL_ENTRIES_MAX = 1024;

  private final LocalPeer local;
  private final Group group;
  private final PeerServices services;
  private final RaftLog raftLog;
  private final long tailBytesMax;
  private long floor;
  private @Nullable MergeState merge;
  private long rollbackAt;
  private int ticks;

  MergeSource(LocalPeer local, @Nullable MergeState merge) {
    this.local = local;
    this.group = local.group();
    this.services = local.services();
    this.raftLog = services.log();
    this.merge = merge;
    this.tailBytesMax = services.config().entryBytesMax() / 2;
    // What was said about dropping the log before is not remembered.
    this.floor = group.applied();
  }

  /// The Region whose part this one is about to become, 0 if there is none.
  long mergedInto() {
    return merge == null ? 0 : merge.target().id();
  }

  /// Entries up to this index may be missing somewhere.
  void droppable(long index) {
    floor = Math.max(floor, index);
  }

  /// Carries out PD's wish, if this Region and the other one are such that it can be.
  void propose(RegionOrder.Merge order, Region region) {
    var here = services.localState(order.target().id());
    var refusal = refuse(order, region, here);
    if (refusal == null) {
      long minIndex = matchOfTheLast();
      refusal = refuseTail(minIndex);
      if (refusal == null) {
        var prepare = new PrepareMerge(region.epoch(), minIndex, order.target());
        group.propose(LogEntryCodec.prepareMerge(prepare));
      }
    }
    log.atInfo()
        .addKeyValue("region", region.id())
        .addKeyValue("target", order.target().id())
        .addKeyValue("refused", refusal)
        .log("merge");
  }

  private static @Nullable String refuse(
      RegionOrder.Merge order, Region region, Optional<PeerState> here) {
    if (!order.epoch().equals(region.epoch())) {
      return "made for epoch %s, now %s".formatted(order.epoch(), region.epoch());
    }
    if (here.isEmpty()
        || here.get().phase() != PeerState.Phase.NORMAL
        || !here.get().region().equals(order.target())) {
      return "this store knows the target as " + here;
    }
    return PrepareMerge.refuse(region, order.target());
  }

  private long matchOfTheLast() {
    return group.status().peers().stream().mapToLong(PeerStatus::match).min().orElse(0);
  }

  /// What a peer lacks must be little, and nothing but data: it reaches that peer through the
  /// target's log.
  private @Nullable String refuseTail(long minIndex) {
    long dropped = Math.max(floor, raftLog.truncatedIndex(group.id()));
    if (minIndex < dropped) {
      return "a peer's log reaches to %d only, that of others begins behind %d"
          .formatted(minIndex, dropped);
    }
    long applied = group.applied();
    long next = Math.min(minIndex, applied) + 1;
    long bytes = 0;
    for (var page = page(next); !page.isEmpty(); page = page(next)) {
      for (var entry : page) {
        bytes += entry.data().length;
        boolean harmless =
            entry.kind() == EntryKind.NORMAL && LogEntryCodec.isHarmlessInMerge(entry.data());
        if (!harmless && entry.index() > minIndex) {
          return "entry %d is no data".formatted(entry.index());
        }
        if (!harmless && entry.index() > applied) {
          return "entry %d is not applied yet".formatted(entry.index());
        }
      }
      next = page.getLast().index() + 1;
      if (bytes > tailBytesMax || next - minIndex > TAIL_ENTRIES_MAX) {
        return "a peer lags by %d entries".formatted(next - minIndex);
      }
    }
    return null;
  }

  private List<Entry> page(long from) {
    return group.entries(from, tailBytesMax);
  }

  /// The Region is about to become a part of another one.
  void prepared(MergeState state) {
    merge = state;
    rollbackAt = 0;
  }

  /// It does not.
  void rolledBack() {
    merge = null;
  }

  /// Whether the Region is where `commit` takes it over.
  boolean isReadyFor(CommitMerge commit) {
    return merge != null && merge.commit() == commit.commit();
  }

  /// Does what can be done now for the merge to end.
  void push(Region region) {
    var now = merge;
    if (now == null) {
      return;
    }
    ticks++;
    long target = now.target().id();
    var here = services.localState(target);
    if (here.isEmpty() || here.get().phase() == PeerState.Phase.TOMBSTONE) {
      targetIsGone(region, now);
    } else if (here.get().region().epoch().equals(now.target().epoch())) {
      offer(region, now);
    } else if (here.get().region().epoch().isOlderThan(now.target().epoch())
        || here.get().phase() == PeerState.Phase.APPLYING) {
      log.atDebug().addKeyValue("region", region.id()).log("the target's peer here lags");
    } else if (here.get().absorbed().contains(region.id())) {
      local.send(new MergeMessage.MergedElsewhere(target, GroupStamp.ZERO));
    } else {
      rollBack(now);
    }
  }

  /// The target may have ended in another one, before it could take this Region over or after.
  private void targetIsGone(Region region, MergeState now) {
    long target = now.target().id();
    var heir = followMerges(target);
    var absorbed = heir.map(PeerState::absorbed).orElse(List.of());
    if (absorbed.contains(region.id())) {
      long id = heir.orElseThrow().region().id();
      local.send(new MergeMessage.MergedElsewhere(id, GroupStamp.ZERO));
    } else if (absorbed.contains(target) && absorbed.size() < PeerState.ABSORBED_MAX) {
      rollBack(now);
    } else {
      askPlacement(region, target);
    }
  }

  /// The local state of the Region that `region` has become part of, through any number of merges.
  private Optional<PeerState> followMerges(long region) {
    var state = services.localState(region);
    var merged = state.filter(PeerState::isTombstone).map(PeerState::merge).orElse(null);
    return merged == null ? state : followMerges(merged.target().id());
  }

  private void offer(Region region, MergeState now) {
    long id = region.id();
    var delegate = services.regions().get(now.target().id());
    if (delegate == null
        || !delegate.standing().leads()
        || raftLog.truncatedIndex(id) > now.minIndex()) {
      return;
    }
    var tail = new ArrayList<Entry>();
    for (long next = now.minIndex() + 1; next <= now.commit(); ) {
      for (var entry : raftLog.entries(id, next, now.commit() + 1, tailBytesMax)) {
        tail.add(new Entry(entry.term(), entry.index(), EntryKind.NORMAL, entry.data()));
        next = entry.index() + 1;
      }
    }
    var commit =
        new CommitMerge(
            now.target().epoch(), region, now.minIndex(), raftLog.term(id, now.minIndex()), tail);
    long target = now.target().id();
    services
        .beforeChange()
        .prepare(
            target,
            () -> services.multiRaft().send(target, new MergeMessage.ProposeCommit(commit)));
  }

  private void rollBack(MergeState now) {
    if (group.leads() && rollbackAt <= group.applied()) {
      var result = group.propose(LogEntryCodec.rollbackMerge(new RollbackMerge(now.commit())));
      if (result instanceof ProposeResult.Accepted(var index, _)) {
        rollbackAt = index;
      }
    }
  }

  /// The target has no peer on this store: others know more, sooner or later.
  private void askPlacement(Region region, long target) {
    if (ticks % services.config().ticks(services.config().maxLeaderMissing()) == 0) {
      log.atWarn()
          .addKeyValue("region", region.id())
          .addKeyValue("target", target)
          .log("the region that this one is to be merged into has no peer on this store");
      services
          .pd()
          .askRegion(target, known -> local.send(new MergeMessage.PendingTargetFromPd(known)));
    }
  }

  /// PD knows the target so. Only its members having changed, and nothing else, proves that it has
  /// not taken this Region over. Otherwise a peer of it can tell, or its tombstone: so another peer
  /// of this Region shall lead that may have one beside it; that peer, or null.
  @Nullable Peer targetInPlacement(Region region, Optional<Region> target) {
    var now = merge;
    if (now == null || !group.leads()) {
      return null;
    }
    var then = now.target().epoch();
    var epoch = target.map(Region::epoch).orElse(then);
    if (epoch.version() == then.version() && epoch.confVer() > then.confVer()) {
      rollBack(now);
      return null;
    }
    var others =
        region.peers().stream()
            .filter(peer -> peer.role() == Peer.Role.VOTER && peer.id() != group.self().id())
            .toList();
    var beside =
        others.stream()
            .filter(peer -> target.map(known -> known.peerOn(peer.store())).isPresent())
            .toList();
    return next(beside.isEmpty() ? others : beside);
  }

  /// In turn, so that each gets to lead.
  private @Nullable Peer next(List<Peer> peers) {
    return peers.stream()
        .min(
            Comparator.comparing((Peer peer) -> peer.id() < group.self().id())
                .thenComparingLong(Peer::id))
        .orElse(null);
  }
}
