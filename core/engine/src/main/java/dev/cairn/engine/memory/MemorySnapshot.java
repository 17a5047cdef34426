package dev.cairn.engine.memory;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The engine's state at one moment, minus the files deleted since. Thread-safe.
final class MemorySnapshot implements Snapshot {
  private final AtomicReference<EngineState> state;
  private final Consumer<MemorySnapshot> onClose;
  private final AtomicInteger open;
  private volatile boolean closed;

  /// Counts itself and its cursors in `open` until they are closed.
  MemorySnapshot(EngineState state, AtomicInteger open, Consumer<MemorySnapshot> onClose) {
    this.state = new AtomicReference<>(state);
    this.open = open;
    this.onClose = onClose;
    open.incrementAndGet();
  }

  /// Removes keys whose files were deleted.
  void drop(ColumnFamily family, List<byte[]> keys) {
    state.updateAndGet(before -> before.without(family, keys));
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    Invariant.check(!closed, "the snapshot is closed");
    byte[] value = state.get().of(family).get(key);
    return value == null ? null : value.clone();
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    Invariant.check(!closed, "the snapshot is closed");
    open.incrementAndGet();
    return new MemoryCursor(state.get().of(family), range, open::decrementAndGet);
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      onClose.accept(this);
      open.decrementAndGet();
    }
  }
}
