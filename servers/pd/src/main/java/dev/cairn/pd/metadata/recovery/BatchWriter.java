package dev.cairn.pd.metadata.recovery;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;

/// Writes any number of changes, in order, in batches that fit a Raft message. Not thread-safe.
final class BatchWriter {
  static final int BATCH_BYTES = 512 << 10;

  private final MetaStore meta;
  private MetaBatch batch = new MetaBatch();
  private long bytes;

  BatchWriter(MetaStore meta) {
    this.meta = meta;
  }

  void put(Key key, byte[] value) {
    batch.put(key, value);
    added(key.length() + value.length);
  }

  void delete(Key key) {
    batch.delete(key);
    added(key.length());
  }

  private void added(int count) {
    bytes += count;
    if (bytes >= BATCH_BYTES) {
      flush();
    }
  }

  /// Returns once all changes are durable.
  void flush() {
    meta.apply(batch);
    batch = new MetaBatch();
    bytes = 0;
  }
}
