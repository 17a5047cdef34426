package dev.cairn.store.maintenance;

import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.Status;
import dev.cairn.raft.log.Entry;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.message.ApplyResult;
import dev.cairn.store.message.LogMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.peer.RegionApplier;
import dev.cairn.store.region.LocalStateStorage;
import java.util.function.LongSupplier;

/// Compacts a Region's Raft log. The leader chooses the compact index and replicates it through the
/// log, so that the next leader can still serve lagging peers. Each replica truncates only entries
/// whose effects are durable in its engine, because crash recovery replays the others.
///
/// Thread: the peer's poller.
public final class RaftLogCompactor {
  /// When disk space is low, a log of this size is worth compacting.
  private static final long LOW_SPACE_BYTES_MIN = 64 << 10;

  /// A smaller log has little more than the last compact entry.
  private static final long FORCED_BYTES_MIN = 64;

  private static final int TRUNCATIONS_PER_LIMIT = 16;

  private final PeerServices services;
  private final Engine engine;
  private final RaftLog log;
  private final LocalPeer local;
  private final Group group;
  private final EngineMaintenance maintenance;
  private final LongSupplier snapshotIndex;
  private int ticks;
  private long compactIndex;
  private boolean readingDurableIndex;

  /// @param snapshotIndex the index after which the receivers of snapshots will need the log
  public RaftLogCompactor(
      LocalPeer local, EngineMaintenance maintenance, LongSupplier snapshotIndex) {
    this.services = local.services();
    this.engine = services.engine();
    this.log = services.log();
    this.local = local;
    this.group = local.group();
    this.maintenance = maintenance;
    this.snapshotIndex = snapshotIndex;
  }

  /// Applies a compact entry. A merge source ignores it, since the target may need its log's tail.
  /// Thread: the apply worker.
  public static void applyCompact(
      RegionApplier applier, long index, Entry entry, ApplyContext context) {
    if (applier.state().merge() == null) {
      applier.report(entry, new ApplyResult.Compacted(index), context);
    }
  }

  /// Records the index of an applied compact entry.
  public void onCompactApplied(long index) {
    compactIndex = Math.max(compactIndex, index);
  }

  /// Truncates this peer's log up to an applied entry, so that followers that lack it get a
  /// snapshot.
  public void truncateThrough(long index) {
    if (canCompact() && index <= group.applied()) {
      onCompactApplied(index);
      compact(true);
    }
  }

  public void handle(LogMessage message) {
    switch (message) {
      case LogMessage.OverLimit(long index) -> onOverLimit(index);
      case LogMessage.Aged(long index) -> onAged(index);
      case LogMessage.ForceCompact(long index) -> forceCompact(index);
      case LogMessage.DurablyApplied durable -> onDurablyApplied(durable);
    }
  }

  private void onOverLimit(long index) {
    if (!canCompact()) {
      return;
    }
    if (!group.isLeader()) {
      compactIndex = Math.max(compactIndex, Math.min(index, indexBeforeMergeTail()));
    } else {
      requestCompact(index);
    }
    truncate(true);
  }

  private void onAged(long index) {
    if (canCompact()) {
      if (group.isLeader() && replicatedIndex(group.status()) >= index) {
        requestCompact(index);
      }
      truncate(false);
    }
  }

  private void requestCompact(long index) {
    if (index > compactIndex && log.sizeBytes(group.id()) >= FORCED_BYTES_MIN) {
      local.send(new LogMessage.ForceCompact(index));
    }
  }

  /// A follower may truncate this far without its leader, which expects every peer to have the tail
  /// of a merge.
  private long indexBeforeMergeTail() {
    long applied = group.applied();
    return Math.max(
        applied - PeerServices.MERGE_TAIL_ENTRIES_MAX,
        log.indexBeforeTail(group.id(), applied, PeerServices.MERGE_TAIL_BYTES_MAX));
  }

  private void forceCompact(long index) {
    if (canCompact() && group.isLeader()) {
      long forced = Math.min(index, snapshotIndex.getAsLong());
      proposeCompact(Math.max(forced, replicatedIndex(group.status())), true);
    }
  }

  public void tick() {
    ticks++;
    var config = services.raftstore();
    if (ticks % config.ticks(config.raftLogGcTickInterval()) == 0 && canCompact()) {
      compact(
          local.services().disk().localUsage() != DiskUsage.NORMAL
              && log.sizeBytes(group.id()) >= LOW_SPACE_BYTES_MIN);
    }
  }

  private boolean canCompact() {
    return local.isInitialized() && !local.isStopped() && !local.isMergeSource();
  }

  private void compact(boolean force) {
    boolean oversized =
        log.sizeBytes(group.id()) > services.raftstore().raftLogGcSizeLimit().bytes();
    truncate(oversized || force);
    if (group.isLeader()) {
      var status = group.status();
      recordLag(status);
      proposeCompact(oversized ? group.applied() : replicatedIndex(status), oversized || force);
    }
  }

  private void truncate(boolean urgent) {
    long region = group.id();
    if (compactIndex > log.truncatedIndex(region) && !readingDurableIndex) {
      readingDurableIndex = true;
      group.submitDiskRead(() -> {
        long durable = LocalStateStorage.appliedDurably(engine, region).index();
        local.send(new LogMessage.DurablyApplied(durable, urgent));
      });
    }
  }

  private static long replicatedIndex(Status status) {
    long index = status.lastIndex();
    for (var peer : status.peers()) {
      index = Math.min(index, peer.match());
    }
    return index;
  }

  /// A new leader or a new peer has a match index of 0, which says nothing about the lag.
  private void recordLag(Status status) {
    long replicated = replicatedIndex(status);
    if (replicated > 0) {
      local.services().multiRaft().metrics().onLogLag(status.lastIndex() - replicated);
    }
  }

  /// Truncates up to the lower of the compact index and the durable applied index.
  private void onDurablyApplied(LogMessage.DurablyApplied durable) {
    readingDurableIndex = false;
    if (!canCompact() || local.isApplyingSnapshot()) {
      return;
    }
    long region = group.id();
    long index = Math.min(Math.min(compactIndex, durable.index()), log.lastIndex(region));
    if (index > log.truncatedIndex(region)) {
      group.truncateLog(index, log.term(region, index));
    }
    if (durable.index() < compactIndex && durable.urgent()) {
      maintenance.requestFlush();
    }
  }

  /// Whether this many entries of the log's mean size are worth truncating. Batched writes make
  /// entries so large that the log would otherwise reach its size limit first, which forces a flush
  /// and leaves slow followers behind.
  private boolean isLarge(long entries) {
    long region = group.id();
    long stored = log.lastIndex(region) - log.truncatedIndex(region);
    return stored > 0
        && entries > 1
        && log.sizeBytes(region) / stored * entries
            >= services.raftstore().raftLogGcSizeLimit().bytes() / TRUNCATIONS_PER_LIMIT;
  }

  private void proposeCompact(long through, boolean force) {
    long index = Math.min(through, group.applied());
    long first = Math.max(compactIndex, log.truncatedIndex(group.id()));
    long threshold = force ? 1 : services.raftstore().raftLogGcThreshold();
    if (index - first >= threshold || isLarge(index - first)) {
      group.propose(LogEntryCodec.compact(index, log.term(group.id(), index)));
    }
  }
}
