package dev.cairn.sim.node;

import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.raftlog.ForwardingRaftLog;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.store.command.LogEntryCodec;
import dev.cairn.store.region.LocalStateStorage;
import java.nio.ByteBuffer;
import java.util.List;

/// Rewrites the epoch version in write entries to the Region's current one, so that stale writes
/// pass the apply-time check: [Mutant#EPOCH_NOT_CHECKED].
final class UncheckedEpochMutant extends ForwardingRaftLog {
  private static final int VERSION_OFFSET = 1;

  private final MemoryEngine memory;

  UncheckedEpochMutant(RaftLog delegate, MemoryEngine memory) {
    super(delegate);
    this.memory = memory;
  }

  @Override
  public List<LogEntry> entries(long group, long from, long to, long maxBytes) {
    return super.entries(group, from, to, maxBytes).stream()
        .map(entry -> withCurrentVersion(group, entry))
        .toList();
  }

  private LogEntry withCurrentVersion(long group, LogEntry entry) {
    var state = LocalStateStorage.peer(memory, group);
    if (state.isEmpty() || !LogEntryCodec.isWrites(entry.data())) {
      return entry;
    }
    byte[] data = entry.data().clone();
    ByteBuffer.wrap(data).putLong(VERSION_OFFSET, state.get().region().epoch().version());
    return new LogEntry(entry.index(), entry.term(), entry.kind(), data);
  }
}
