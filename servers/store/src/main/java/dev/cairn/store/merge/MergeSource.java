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
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.ReadDelegate;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.MergeState;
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

  private final LocalPeer local;
  private final Group group;
  private final PeerServices services;
  private final RaftLog raftLog;
  private long compactedIndex;
  private @Nullable MergeState merge;
  private long rollbackIndex;
  private int ticks;

  MergeSource(LocalPeer local, @Nullable MergeState merge) {
    this.local = local;
    this.group = local.group();
    this.services = local.services();
    this.raftLog = services.log();
    this.merge = merge;
    // The compact index from before a restart is unknown, so assume the highest possible.
    this.compactedIndex = group.applied();
  }

  /// The id of the merge target, or 0 if no merge is pending.
  long targetId() {
    return merge == null ? 0 : merge.target().id();
  }

  /// Records that some peer's log may lack the entries up to `index`.
  void onLogCompacted(long index) {
    compactedIndex = Math.max(compactedIndex, index);
  }

  /// Proposes the merge that PD requests, if both Regions allow it.
  void propose(RegionScheduleCommand.Merge command, Region region) {
    var localTarget = services.localState(command.target().id());
    var rejection = validate(command, region, localTarget);
    if (rejection == null) {
      long minIndex = minMatchIndex();
      rejection = validateTail(minIndex);
      if (rejection == null) {
        var prepare = new PrepareMerge(region.epoch(), minIndex, command.target());
        group.propose(LogEntryCodec.prepareMerge(prepare));
      }
    }
    var event =
        log.atInfo()
            .addKeyValue("region", region.id())
            .addKeyValue("target", command.target().id());
    if (rejection == null) {
      event.log("prepare merge proposed");
    } else {
      event.addKeyValue("reason", rejection).log("region merge rejected");
    }
  }

  private static @Nullable String validate(
      RegionScheduleCommand.Merge command, Region region, Optional<LocalPeerState> localTarget) {
    if (!command.epoch().equals(region.epoch())) {
      return "stale epoch %s, the region is at %s".formatted(command.epoch(), region.epoch());
    }
    if (localTarget.isEmpty()
        || localTarget.get().phase() != LocalPeerState.Phase.NORMAL
        || !localTarget.get().region().equals(command.target())) {
      return "the target's local state does not match: " + localTarget;
    }
    return PrepareMerge.validate(region, command.target());
  }

  private long minMatchIndex() {
    return group.status().peers().stream().mapToLong(PeerStatus::match).min().orElse(0);
  }

  /// The entries that the slowest peer lacks reach it through the target's log, so they must be few
  /// and contain no admin command.
  private @Nullable String validateTail(long minIndex) {
    long compacted = Math.max(compactedIndex, raftLog.truncatedIndex(group.id()));
    if (minIndex < compacted) {
      return "a peer's log ends at %d, but others may be compacted up to %d"
          .formatted(minIndex, compacted);
    }
    long applied = group.applied();
    long next = Math.min(minIndex, applied) + 1;
    long bytes = 0;
    for (var page = readEntries(next); !page.isEmpty(); page = readEntries(next)) {
      for (var entry : page) {
        bytes += entry.data().length;
        boolean allowed =
            entry.kind() == EntryKind.NORMAL && LogEntryCodec.isAllowedInMergeTail(entry.data());
        if (!allowed && entry.index() > minIndex) {
          return "entry %d is an admin command or an ingest".formatted(entry.index());
        }
        if (!allowed && entry.index() > applied) {
          return "entry %d is not applied yet".formatted(entry.index());
        }
      }
      next = page.getLast().index() + 1;
      if (bytes > tailBytesMax() || next - minIndex > PeerServices.MERGE_TAIL_ENTRIES_MAX) {
        return "a peer lags by %d entries".formatted(next - minIndex);
      }
    }
    return null;
  }

  private List<Entry> readEntries(long from) {
    return group.entries(from, tailBytesMax());
  }

  private long tailBytesMax() {
    return Math.min(PeerServices.MERGE_TAIL_BYTES_MAX, services.entryBytesMax() / 2);
  }

  void onPrepared(MergeState state) {
    merge = state;
    rollbackIndex = 0;
  }

  void onRolledBack() {
    merge = null;
  }

  /// Whether this peer has applied the PrepareMerge that `commit` completes.
  boolean isReadyFor(CommitMerge commit) {
    return merge != null && merge.commit() == commit.commit();
  }

  /// Takes the next possible step of a pending merge.
  void advance(Region region) {
    var pending = merge;
    if (pending == null) {
      return;
    }
    ticks++;
    long target = pending.target().id();
    var localTarget = services.localState(target);
    if (localTarget.isEmpty() || localTarget.get().phase() == LocalPeerState.Phase.TOMBSTONE) {
      onTargetMissing(region, pending);
    } else if (localTarget.get().region().epoch().equals(pending.target().epoch())) {
      sendCommitToTarget(region, pending);
    } else if (localTarget.get().region().epoch().isOlderThan(pending.target().epoch())
        || localTarget.get().phase() == LocalPeerState.Phase.APPLYING) {
      log.atDebug()
          .addKeyValue("region", region.id())
          .log("merge waits for the lagging local target peer");
    } else if (localTarget.get().mergedSources().contains(region.id())) {
      local.send(new MergeMessage.MergedElsewhere(target, MessageEpoch.ZERO));
    } else {
      rollBack(pending);
    }
  }

  /// The target may itself have been merged away, before or after it committed this merge.
  private void onTargetMissing(Region region, MergeState pending) {
    long target = pending.target().id();
    var finalTarget =
        followMerges(target)
            .filter(state ->
                state.mergedSources().contains(region.id())
                    || state.mergedSources().contains(target))
            .or(() -> findAbsorber(pending.target()));
    var absorbed = finalTarget.map(LocalPeerState::mergedSources).orElse(List.of());
    if (absorbed.contains(region.id())) {
      long id = finalTarget.orElseThrow().region().id();
      local.send(new MergeMessage.MergedElsewhere(id, MessageEpoch.ZERO));
    } else if (absorbed.contains(target) && absorbed.size() < LocalPeerState.MERGED_SOURCES_MAX) {
      rollBack(pending);
    } else {
      askPdForTarget(region, target);
    }
  }

  /// The local state of the Region that `region` has become part of, through any number of merges.
  private Optional<LocalPeerState> followMerges(long region) {
    var state = services.localState(region);
    var merged = state.filter(LocalPeerState::isTombstone).map(LocalPeerState::merge).orElse(null);
    return merged == null ? state : followMerges(merged.target().id());
  }

  /// The local state of a Region that `target` was merged into after it had left this store.
  private Optional<LocalPeerState> findAbsorber(Region target) {
    return services.regions().all().stream()
        .map(ReadDelegate::region)
        .filter(other -> other.range().overlaps(target.range()))
        .flatMap(other -> services.localState(other.id()).stream())
        .filter(state -> state.mergedSources().contains(target.id()))
        .findAny();
  }

  private void sendCommitToTarget(Region region, MergeState pending) {
    long id = region.id();
    var delegate = services.regions().get(pending.target().id());
    if (delegate == null
        || !delegate.role().isLeader()
        || raftLog.truncatedIndex(id) > pending.minIndex()) {
      return;
    }
    var tail = new ArrayList<Entry>();
    for (long next = pending.minIndex() + 1; next <= pending.commit(); ) {
      for (var entry : raftLog.entries(id, next, pending.commit() + 1, tailBytesMax())) {
        tail.add(new Entry(entry.term(), entry.index(), EntryKind.NORMAL, entry.data()));
        next = entry.index() + 1;
      }
    }
    var commit =
        new CommitMerge(
            pending.target().epoch(),
            region,
            pending.minIndex(),
            raftLog.term(id, pending.minIndex()),
            tail);
    long target = pending.target().id();
    services
        .preAdminHook()
        .prepare(
            target,
            () -> services.multiRaft().send(target, new MergeMessage.ProposeCommit(commit)));
  }

  private void rollBack(MergeState pending) {
    if (group.isLeader() && rollbackIndex <= group.applied()) {
      var result = group.propose(LogEntryCodec.rollbackMerge(new RollbackMerge(pending.commit())));
      if (result instanceof ProposeResult.Accepted(var index, _)) {
        rollbackIndex = index;
      }
    }
  }

  /// The target has no peer on this store, so PD is asked periodically.
  private void askPdForTarget(Region region, long target) {
    var config = services.raftstore();
    if (ticks % config.ticks(config.maxLeaderMissingDuration()) == 0) {
      log.atWarn()
          .addKeyValue("region", region.id())
          .addKeyValue("target", target)
          .log(
              "merge target has no peer on this store; asking PD for its state. If the region stays unavailable, run 'cairn ctl operator add add-peer' for the target on the store of this region's leader");
      services
          .pd()
          .getRegionAsync(target, known -> local.send(new MergeMessage.PendingTargetFromPd(known)));
    }
  }

  /// Acts on PD's view of the target. Only a conf change without a version change proves that the
  /// merge was not committed. Otherwise a target peer or its tombstone must decide, so this returns
  /// a source peer that may share a store with one and should become the leader, or null.
  @Nullable Peer onTargetFromPd(Region region, Optional<Region> target) {
    var pending = merge;
    if (pending == null || !group.isLeader()) {
      return null;
    }
    var preparedEpoch = pending.target().epoch();
    var epoch = target.map(Region::epoch).orElse(preparedEpoch);
    if (epoch.version() == preparedEpoch.version() && epoch.confVer() > preparedEpoch.confVer()) {
      rollBack(pending);
      return null;
    }
    var others =
        region.peers().stream()
            .filter(peer -> peer.role() == Peer.Role.VOTER && peer.id() != group.self().id())
            .toList();
    var colocated =
        others.stream()
            .filter(peer -> target.map(known -> known.peerOn(peer.store())).isPresent())
            .toList();
    return nextCandidate(colocated.isEmpty() ? others : colocated);
  }

  /// Picks round-robin by peer id, so that each peer gets to lead.
  private @Nullable Peer nextCandidate(List<Peer> peers) {
    return peers.stream()
        .min(
            Comparator.comparing((Peer peer) -> peer.id() < group.self().id())
                .thenComparingLong(Peer::id))
        .orElse(null);
  }
}
