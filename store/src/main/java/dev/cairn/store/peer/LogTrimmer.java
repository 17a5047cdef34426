package dev.cairn.store.peer;

import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.multiraft.group.Group;
import dev.cairn.raft.Status;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.region.LocalStates;

/// Keeps a Region's log short. The leader decides up to where all replicas may drop entries, and
/// says so through the log, so that whoever leads next can still serve those that lag; each replica
/// drops them once what they did is durable in its engine, because until then the log is what a
/// crash recovers from.
///
/// Thread: the peer's poller.
final class LogTrimmer {
  /// With little room on the disk, entries of this size are worth to be dropped.
  private static final long PRESSED_BYTES_MIN = 64 << 10;

  private final PeerConfig config;
  private final Engine engine;
  private final RaftLog log;
  private final PeerHost host;
  private long allowed;
  private boolean readingDurableIndex;

  LogTrimmer(PeerServices services) {
    this.config = services.config();
    this.engine = services.engine();
    this.log = services.log();
    this.host = services.host();
  }

  /// The log said that entries up to `index` may go.
  void allow(long index) {
    allowed = Math.max(allowed, index);
  }

  /// Looks at the log, from time to time.
  void run(Group group) {
    boolean pressed =
        host.diskUsage() != DiskUsage.NORMAL && log.sizeBytes(group.id()) >= PRESSED_BYTES_MIN;
    run(group, pressed);
  }

  /// Drops what can be dropped, however little it is.
  void shorten(Group group) {
    run(group, true);
  }

  private void run(Group group, boolean pressed) {
    long region = group.id();
    boolean large = log.sizeBytes(region) > config.logBytesMax();
    if (allowed > log.truncatedIndex(region) && !readingDurableIndex) {
      readingDurableIndex = true;
      group.submitDiskRead(() -> {
        long durable = LocalStates.appliedDurably(engine, region).index();
        group.tell(new PeerCommand.DurablyApplied(durable, large || pressed));
      });
    }
    if (group.leads()) {
      propose(group, group.status(), large, pressed);
    }
  }

  /// Drops what is both allowed and durable, if the peer `mayTrim` by now.
  void onDurablyApplied(Group group, PeerCommand.DurablyApplied durable, boolean mayTrim) {
    readingDurableIndex = false;
    if (!mayTrim) {
      return;
    }
    long region = group.id();
    long index = Math.min(Math.min(allowed, durable.index()), log.lastIndex(region));
    if (index > log.truncatedIndex(region)) {
      group.truncateLog(index, log.term(region, index));
    }
    if (durable.index() < allowed && durable.urgent()) {
      host.requestFlush();
    }
  }

  private void propose(Group group, Status status, boolean large, boolean pressed) {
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
