package dev.cairn.pd.schedule.driver;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A metadata store whose writes do not block, for use under the driver's lock. Before exposing
/// anything that depends on a write, the caller waits in [#awaitDurable], outside the lock.
/// Thread-safe.
final class AsyncMetaStore implements MetaStore {
  private final MetaStore meta;
  private volatile CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);

  AsyncMetaStore(MetaStore meta) {
    this.meta = meta;
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return meta.get(key);
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    return meta.range(range, limit);
  }

  /// Submits the batch without waiting for it.
  @Override
  public void apply(MetaBatch batch) {
    var _ = submit(batch);
  }

  @Override
  public synchronized CompletionStage<Void> submit(MetaBatch batch) {
    if (batch.isEmpty()) {
      return lastWrite;
    }
    var done = meta.submit(batch).toCompletableFuture();
    lastWrite = done;
    return done;
  }

  /// Waits until all earlier writes are durable (they complete in order), or throws their failure.
  void awaitDurable() {
    MetaStore.await(lastWrite);
  }
}
