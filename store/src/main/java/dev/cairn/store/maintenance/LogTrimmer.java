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
import dev.cairn.store.peer.PeerConfig;
import dev.cairn.store.peer.RegionApplier;
import dev.cairn.store.region.LocalStates;

/// Compacts a Region's Raft log. The leader chooses the compact index and replicates it through the
/// log, so that the next leader can still serve lagging peers. Each replica truncates only entries
/// whose effects are durable in its engine, because crash recovery replays the others.
///
/// Thread: the peer's poller.
public final class LogTrimmer {
  /// When disk space is low, a log of this size is worth compacting.
  private static final long PRESSED_BYTES_MIN = 64 << 10;

  private final PeerConfig config;
  private final Engine engine;
  private final RaftLog log;
  private final LocalPeer local;
  private final Group group;
  private final EngineMaintenance maintenance;
  private int ticks;
  private long allowed;
  private boolean readingDurableIndex;

  public LogTrimmer(LocalPeer local, EngineMaintenance maintenance) {
    var services = local.services();
    this.config = services.config();
    this.engine = services.engine();
    this.log = services.log();
    this.local = local;
    this.group = local.group();
    this.maintenance = maintenance;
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
  public void allow(long index) {
    allowed = Math.max(allowed, index);
  }

  public void handle(LogMessage message) {
    switch (message) {
      case LogMessage.ForceCompact _ -> {
        if (mayTrim()) {
          run(true);
        }
      }
      case LogMessage.DurablyApplied durable -> onDurablyApplied(durable);
    }
  }

  public void tick() {
    ticks++;
    if (ticks % config.ticks(config.logTrim()) == 0 && mayTrim()) {
      run(
          local.services().disk().own() != DiskUsage.NORMAL
              && log.sizeBytes(group.id()) >= PRESSED_BYTES_MIN);
    }
  }

  private boolean mayTrim() {
    return local.isInitialized() && !local.isStopped() && !local.isMergeSource();
  }

  private void run(boolean pressed) {
    long region = group.id();
    boolean large = log.sizeBytes(region) > config.logBytesMax();
    if (allowed > log.truncatedIndex(region) && !readingDurableIndex) {
      readingDurableIndex = true;
      group.submitDiskRead(() -> {
        long durable = LocalStates.appliedDurably(engine, region).index();
        local.send(new LogMessage.DurablyApplied(durable, large || pressed));
      });
    }
    if (group.isLeader()) {
      propose(group.status(), large, pressed);
    }
  }

  /// Truncates up to the lower of the compact index and the durable applied index.
  private void onDurablyApplied(LogMessage.DurablyApplied durable) {
    readingDurableIndex = false;
    if (!mayTrim() || local.isApplyingSnapshot()) {
      return;
    }
    long region = group.id();
    long index = Math.min(Math.min(allowed, durable.index()), log.lastIndex(region));
    if (index > log.truncatedIndex(region)) {
      group.truncateLog(index, log.term(region, index));
    }
    if (durable.index() < allowed && durable.urgent()) {
      maintenance.requestFlush();
    }
  }

  private void propose(Status status, boolean large, boolean pressed) {
    long index = group.applied();
    if (!large) {
      for (var peer : status.peers()) {
        index = Math.min(index, peer.match());
      }
    }
    long first = Math.max(allowed, log.truncatedIndex(group.id()));
    long due = large || pressed ? 1 : config.logTrimEntries();
    if (index - first >= due) {
      group.propose(LogEntryCodec.compact(index, log.term(group.id(), index)));
    }
  }
}
