package dev.cairn.store.health;

import dev.cairn.base.env.BlockedCalls;
import dev.cairn.engine.raftlog.ForwardingRaftLog;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import java.util.List;
import java.util.function.Supplier;

/// Reports the blocked reads and writes of a Raft log.
final class MonitoredRaftLog extends ForwardingRaftLog {
  private final BlockedCalls calls;

  MonitoredRaftLog(RaftLog log, BlockedCalls calls) {
    super(log);
    this.calls = calls;
  }

  @Override
  public void write(RaftLog.Batch batch) {
    try (var _ = calls.enter()) {
      super.write(batch);
    }
  }

  @Override
  public List<LogEntry> entries(long group, long from, long to, long maxBytes) {
    try (var _ = calls.enter()) {
      return super.entries(group, from, to, maxBytes);
    }
  }

  @Override
  public Supplier<List<LogEntry>> prepareRead(long group, long from, long to, long maxBytes) {
    var read = super.prepareRead(group, from, to, maxBytes);
    return () -> {
      try (var _ = calls.enter()) {
        return read.get();
      }
    };
  }
}
