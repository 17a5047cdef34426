package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import java.util.ArrayList;
import java.util.List;

/// A batch that is encoded as it is filled, so the writing thread does no encoding.
final class SegmentBatch implements RaftLog.Batch {
  private final LogBatchEncoder encoder = new LogBatchEncoder();
  private final List<LogChange> changes = new ArrayList<>();

  LogBatchEncoder encoder() {
    return encoder;
  }

  List<LogChange> changes() {
    return changes;
  }

  void clear() {
    encoder.clear();
    changes.clear();
  }

  @Override
  public void append(long group, List<LogEntry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    List<LogEntry> copy = List.copyOf(entries);
    long first = copy.getFirst().index();
    encoder.entriesHeader(SegmentFormat.APPEND, group, first, copy.size());
    int entriesOffset = encoder.end();
    long expected = first;
    for (LogEntry entry : copy) {
      long index = expected++;
      Invariant.check(
          entry.index() == index,
          () -> "group " + group + ": got entry " + entry.index() + ", expected " + index);
      encoder.entry(group, entry);
    }
    changes.add(new LogChange.Append(group, copy, entriesOffset));
  }

  @Override
  public void hardState(long group, HardStateRecord state) {
    encoder.hardState(group, state);
    changes.add(new LogChange.SetHardState(group, state));
  }

  @Override
  public void truncate(long group, long index, long term) {
    int modeHandle = encoder.truncate(group, SegmentFormat.TRUNCATE_NOTHING, index, term);
    changes.add(new LogChange.Truncate(group, index, term, modeHandle));
  }

  @Override
  public void note(long group, byte[] note) {
    byte[] copy = note.clone();
    encoder.note(group, copy);
    changes.add(new LogChange.SetNote(group, copy));
  }

  @Override
  public void delete(long group) {
    encoder.delete(group);
    changes.add(new LogChange.Delete(group));
  }

  @Override
  public boolean isEmpty() {
    return encoder.isEmpty();
  }

  @Override
  public long sizeBytes() {
    return encoder.end();
  }
}
