package dev.cairn.engine.raftlog.segment;

import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import java.util.List;

/// One record of a batch, as it is applied to the index. Offsets are relative to the batch.
sealed interface LogChange {
  long group();

  /// @param entriesOffset the offset of the first entry; the others follow without gaps
  record Append(long group, List<LogEntry> entries, int entriesOffset) implements LogChange {}

  record SetHardState(long group, HardStateRecord state) implements LogChange {}

  record Truncate(long group, long index, long term, int modeHandle) implements LogChange {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record SetNote(long group, byte[] note) implements LogChange {}

  record Delete(long group) implements LogChange {}
}
