package dev.cairn.sim.node;

import dev.cairn.engine.SstWriter;
import org.jspecify.annotations.Nullable;

/// Omits the last key-value pair, unless it is the only one: [Mutant#SNAPSHOT_WITHOUT_TAIL].
final class TruncatedSnapshotMutant implements SstWriter {
  private final SstWriter delegate;
  private byte @Nullable [] key;
  private byte @Nullable [] value;
  private boolean wrote;

  TruncatedSnapshotMutant(SstWriter delegate) {
    this.delegate = delegate;
  }

  @Override
  public void put(byte[] nextKey, byte[] nextValue) {
    writeBuffered();
    key = nextKey.clone();
    value = nextValue.clone();
  }

  private void writeBuffered() {
    if (key != null && value != null) {
      delegate.put(key, value);
      wrote = true;
    }
  }

  @Override
  public long sizeBytes() {
    return delegate.sizeBytes();
  }

  @Override
  public void finish() {
    if (!wrote) {
      writeBuffered();
    }
    delegate.finish();
  }

  @Override
  public void close() {
    delegate.close();
  }
}
