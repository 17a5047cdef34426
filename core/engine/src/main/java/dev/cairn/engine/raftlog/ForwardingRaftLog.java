package dev.cairn.engine.raftlog;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A Raft log that forwards every call, as a base for decorators.
public abstract class ForwardingRaftLog implements RaftLog {
  private final RaftLog delegate;

  protected ForwardingRaftLog(RaftLog delegate) {
    this.delegate = delegate;
  }

  @Override
  public Batch batch() {
    return delegate.batch();
  }

  @Override
  public void write(Batch batch) {
    delegate.write(batch);
  }

  @Override
  public SortedMap<Long, Long> entriesOlderThan(long bytes) {
    return delegate.entriesOlderThan(bytes);
  }

  @Override
  public long indexBeforeTail(long group, long last, long bytes) {
    return delegate.indexBeforeTail(group, last, bytes);
  }

  @Override
  public SortedSet<Long> groups() {
    return delegate.groups();
  }

  @Override
  public HardStateRecord hardState(long group) {
    return delegate.hardState(group);
  }

  @Override
  public long truncatedIndex(long group) {
    return delegate.truncatedIndex(group);
  }

  @Override
  public long truncatedTerm(long group) {
    return delegate.truncatedTerm(group);
  }

  @Override
  public long lastIndex(long group) {
    return delegate.lastIndex(group);
  }

  @Override
  public long lastTerm(long group) {
    return delegate.lastTerm(group);
  }

  @Override
  public long term(long group, long index) {
    return delegate.term(group, index);
  }

  @Override
  public List<LogEntry> entries(long group, long from, long to, long maxBytes) {
    return delegate.entries(group, from, to, maxBytes);
  }

  @Override
  public byte @Nullable [] note(long group) {
    return delegate.note(group);
  }

  @Override
  public long sizeBytes(long group) {
    return delegate.sizeBytes(group);
  }

  @Override
  public boolean collectGarbage() {
    return delegate.collectGarbage();
  }

  @Override
  public long diskBytes() {
    return delegate.diskBytes();
  }

  @Override
  public void close() {
    delegate.close();
  }

  @Override
  public boolean isCached(long group, long index) {
    return delegate.isCached(group, index);
  }

  @Override
  public void releaseCached(long group, long index) {
    delegate.releaseCached(group, index);
  }

  @Override
  public Supplier<List<LogEntry>> prepareRead(long group, long from, long to, long maxBytes) {
    return delegate.prepareRead(group, from, to, maxBytes);
  }
}
