package dev.cairn.store.health;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.BlockedCalls;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reports an engine's blocked reads. Writes are left out: they block only in a write stall, which
/// also happens on a healthy disk and is handled by flow control.
final class MonitoredEngine extends ForwardingEngine {
  private final BlockedCalls calls;

  MonitoredEngine(Engine engine, BlockedCalls calls) {
    super(engine);
    this.calls = calls;
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    try (var _ = calls.enter()) {
      return super.get(family, key);
    }
  }

  @Override
  public byte @Nullable [] getDurable(ColumnFamily family, byte[] key) {
    try (var _ = calls.enter()) {
      return super.getDurable(family, key);
    }
  }

  @Override
  public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    try (var snapshot = snapshot()) {
      return snapshot.getAll(family, keys);
    }
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    return new MonitoredCursor(super.cursor(family, range), calls);
  }

  @Override
  public Snapshot snapshot() {
    return new MonitoredSnapshot(super.snapshot(), calls);
  }

  private record MonitoredSnapshot(Snapshot delegate, BlockedCalls calls) implements Snapshot {
    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
      try (var _ = calls.enter()) {
        return delegate.get(family, key);
      }
    }

    /// Key by key, so that a large batch does not look like one slow read.
    @Override
    public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
      var values = new byte[keys.size()] @Nullable [];
      for (int i = 0; i < values.length; i++) {
        values[i] = get(family, keys.get(i));
      }
      return values;
    }

    @Override
    public Cursor cursor(ColumnFamily family, KeyRange range) {
      return new MonitoredCursor(delegate.cursor(family, range), calls);
    }

    @Override
    public void prepareBulkScan() {
      delegate.prepareBulkScan();
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
