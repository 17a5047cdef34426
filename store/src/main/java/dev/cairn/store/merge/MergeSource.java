package dev.cairn.store.merge;

import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.transport.MessageEpoch;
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

/// The source's side of a merge.
///
/// 1. The leader checks that no peer lags far behind, and proposes [PrepareMerge].
/// 2. Each peer that has applied it sends its log tail to the target's peer on its store. The
///    target's leader proposes [CommitMerge].
/// 3. If the target's epoch has changed without this merge, the merge can never commit, and the
///    leader proposes [RollbackMerge]. Only the target peer's applied state counts as evidence.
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
    // The compact index from before a restart is unknown, so assume the highest possible.
    this.floor = group.applied();
  }

  /// The id of the merge target, or 0 if no merge is pending.
  long mergedInto() {
    return merge == null ? 0 : merge.target().id();
  }

  /// Records that some peer's log may lack the entries up to `index`.
  void droppable(long index) {
    floor = Math.max(floor, index);
  }

  /// Proposes the merge that PD requests, if both Regions allow it.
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
        .log("merge requested by PD; proposed unless a refusal reason is given");
  }

  private static @Nullable String refuse(
      RegionOrder.Merge order, Region region, Optional<PeerState> here) {
    if (!order.epoch().equals(region.epoch())) {
      return "stale epoch %s, the region is at %s".formatted(order.epoch(), region.epoch());
    }
    if (here.isEmpty()
        || here.get().phase() != PeerState.Phase.NORMAL
        || !here.get().region().equals(order.target())) {
      return "the target's local state does not match: " + here;
    }
    return PrepareMerge.refuse(region, order.target());
  }

  private long matchOfTheLast() {
    return group.status().peers().stream().mapToLong(PeerStatus::match).min().orElse(0);
  }

  /// The entries that the slowest peer lacks reach it through the target's log, so they must be few
  /// and contain no admin command.
  private @Nullable String refuseTail(long minIndex) {
    long dropped = Math.max(floor, raftLog.truncatedIndex(group.id()));
    if (minIndex < dropped) {
      return "a peer's log ends at %d, but others may be compacted up to %d"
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
          return "entry %d is an admin command".formatted(entry.index());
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

  void prepared(MergeState state) {
    merge = state;
    rollbackAt = 0;
  }

  void rolledBack() {
    merge = null;
  }

  /// Whether this peer has applied the PrepareMerge that `commit` completes.
  boolean isReadyFor(CommitMerge commit) {
    return merge != null && merge.commit() == commit.commit();
  }

  /// Takes the next possible step of a pending merge.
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
      log.atDebug()
          .addKeyValue("region", region.id())
          .log("merge waits for the lagging local target peer");
    } else if (here.get().absorbed().contains(region.id())) {
      local.send(new MergeMessage.MergedElsewhere(target, MessageEpoch.ZERO));
    } else {
      rollBack(now);
    }
  }

  /// The target may itself have been merged away, before or after it committed this merge.
  private void targetIsGone(Region region, MergeState now) {
    long target = now.target().id();
    var heir = followMerges(target);
    var absorbed = heir.map(PeerState::absorbed).orElse(List.of());
    if (absorbed.contains(region.id())) {
      long id = heir.orElseThrow().region().id();
      local.send(new MergeMessage.MergedElsewhere(id, MessageEpoch.ZERO));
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
    if (group.isLeader() && rollbackAt <= group.applied()) {
      var result = group.propose(LogEntryCodec.rollbackMerge(new RollbackMerge(now.commit())));
      if (result instanceof ProposeResult.Accepted(var index, _)) {
        rollbackAt = index;
      }
    }
  }

  /// The target has no peer on this store, so PD is asked periodically.
  private void askPlacement(Region region, long target) {
    if (ticks % services.config().ticks(services.config().maxLeaderMissing()) == 0) {
      log.atWarn()
          .addKeyValue("region", region.id())
          .addKeyValue("target", target)
          .log("merge target has no peer on this store; asking PD for its state");
      services
          .pd()
          .askRegion(target, known -> local.send(new MergeMessage.PendingTargetFromPd(known)));
    }
  }

  /// Acts on PD's view of the target. Only a conf change without a version change proves that the
  /// merge was not committed. Otherwise a target peer or its tombstone must decide, so this returns
  /// a source peer that may share a store with one and should become the leader, or null.
  @Nullable Peer targetInPlacement(Region region, Optional<Region> target) {
    var now = merge;
    if (now == null || !group.isLeader()) {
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

  /// Picks round-robin by peer id, so that each peer gets to lead.
  private @Nullable Peer next(List<Peer> peers) {
    return peers.stream()
        .min(
            Comparator.comparing((Peer peer) -> peer.id() < group.self().id())
                .thenComparingLong(Peer::id))
        .orElse(null);
  }
}
