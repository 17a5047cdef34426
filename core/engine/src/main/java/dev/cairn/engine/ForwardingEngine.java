package dev.cairn.engine;

import dev.cairn.base.bytes.KeyRange;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An engine that forwards every call, as a base for decorators.
public abstract class ForwardingEngine implements Engine {
  private final Engine delegate;

  protected ForwardingEngine(Engine delegate) {
    this.delegate = delegate;
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return delegate.get(family, key);
  }

  @Override
  public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    return delegate.getAll(family, keys);
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    return delegate.cursor(family, range);
  }

  @Override
  public Reads cached() {
    return delegate.cached();
  }

  @Override
  public Snapshot snapshot() {
    return delegate.snapshot();
  }

  @Override
  public WriteBatch batch() {
    return delegate.batch();
  }

  @Override
  public void write(WriteBatch batch) {
    delegate.write(batch);
  }

  @Override
  public byte @Nullable [] getDurable(ColumnFamily family, byte[] key) {
    return delegate.getDurable(family, key);
  }

  @Override
  public void flush() {
    delegate.flush();
  }

  @Override
  public void onFlushed(Runnable listener) {
    delegate.onFlushed(listener);
  }

  @Override
  public void onPut(ColumnFamily family, Supplier<PutListener> listeners) {
    delegate.onPut(family, listeners);
  }

  @Override
  public void deleteFilesIn(ColumnFamily family, KeyRange range) {
    delegate.deleteFilesIn(family, range);
  }

  @Override
  public void reclaim() {
    delegate.reclaim();
  }

  @Override
  public Compaction compaction(ColumnFamily family, KeyRange range, Compaction.Options options) {
    return delegate.compaction(family, range, options);
  }

  @Override
  public long approximateSize(ColumnFamily family, KeyRange range) {
    return delegate.approximateSize(family, range);
  }

  @Override
  public double compressionRatio(ColumnFamily family, KeyRange range, List<byte[]> samples) {
    return delegate.compressionRatio(family, range, samples);
  }

  @Override
  public List<byte[]> splitKeys(ColumnFamily family, KeyRange range, int parts) {
    return delegate.splitKeys(family, range, parts);
  }

  @Override
  public SstWriter sstWriter(Path file) {
    return delegate.sstWriter(file);
  }

  @Override
  public SstReader sstReader(Path file) {
    return delegate.sstReader(file);
  }

  @Override
  public void ingest(ColumnFamily family, List<Path> files) {
    delegate.ingest(family, files);
  }

  @Override
  public SortedMap<String, Long> statistics() {
    return delegate.statistics();
  }

  @Override
  public SortedMap<String, Long> basicStatistics() {
    return delegate.basicStatistics();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
