package dev.cairn.multiraft.persist;

import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// A fake log that stores nothing and records which groups' hard states are written together.
final class RecordingRaftLog implements RaftLog {
  private final List<String> events;
  Runnable duringWrite = () -> {};
  long bytesPerChange = 1;

  RecordingRaftLog(List<String> events) {
    this.events = events;
  }

  private final class RecordingBatch implements Batch {
    private final List<Long> groups = new ArrayList<>();

    @Override
    public void append(long group, List<LogEntry> entries) {
      throw new UnsupportedOperationException("only hard states");
    }

    @Override
    public void hardState(long group, HardStateRecord state) {
      groups.add(group);
    }

    @Override
    public void truncate(long group, long index, long term) {
      throw new UnsupportedOperationException("only hard states");
    }

    @Override
    public void note(long group, byte[] note) {
      throw new UnsupportedOperationException("only hard states");
    }

    @Override
    public void delete(long group) {
      throw new UnsupportedOperationException("only hard states");
    }

    @Override
    public boolean isEmpty() {
      return groups.isEmpty();
    }

    @Override
    public long sizeBytes() {
      return groups.size() * bytesPerChange;
    }
  }

  @Override
  public Batch batch() {
    return new RecordingBatch();
  }

  @Override
  public void write(Batch batch) {
    events.add("write " + ((RecordingBatch) batch).groups);
    duringWrite.run();
    events.add("written");
  }

  @Override
  public SortedSet<Long> groups() {
    throw readUnsupported();
  }

  @Override
  public HardStateRecord hardState(long group) {
    throw readUnsupported();
  }

  @Override
  public long truncatedIndex(long group) {
    throw readUnsupported();
  }

  @Override
  public long truncatedTerm(long group) {
    throw readUnsupported();
  }

  @Override
  public long lastTerm(long group) {
    throw readUnsupported();
  }

  @Override
  public long lastIndex(long group) {
    throw readUnsupported();
  }

  @Override
  public long term(long group, long index) {
    throw readUnsupported();
  }

  @Override
  public List<LogEntry> entries(long group, long from, long to, long maxBytes) {
    throw readUnsupported();
  }

  @Override
  public byte @Nullable [] note(long group) {
    throw readUnsupported();
  }

  @Override
  public long sizeBytes(long group) {
    throw readUnsupported();
  }

  @Override
  public boolean collectGarbage() {
    return false;
  }

  @Override
  public long diskBytes() {
    return 0;
  }

  @Override
  public void close() {}

  private static UnsupportedOperationException readUnsupported() {
    return new UnsupportedOperationException("a writer does not read");
  }
}
