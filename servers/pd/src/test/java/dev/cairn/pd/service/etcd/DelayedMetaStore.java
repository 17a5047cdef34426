package dev.cairn.pd.service.etcd;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A metadata store whose commits the test can delay or fail.
final class DelayedMetaStore implements MetaStore {
  private final MapMetaStore durable = new MapMetaStore();
  private final ArrayDeque<Runnable> writes = new ArrayDeque<>();
  private final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
  private boolean held;

  /// Delays all later commits.
  void hold() {
    held = true;
  }

  /// Completes the pending commits and stops delaying.
  void release() {
    held = false;
    while (!writes.isEmpty()) {
      writes.remove().run();
      waiting.remove().complete(null);
    }
  }

  /// Fails all pending and later commits.
  void failAll() {
    held = true;
    writes.clear();
    while (!waiting.isEmpty()) {
      waiting.remove().completeExceptionally(new CairnException(ErrorCode.DISK_FAILED, "lost"));
    }
  }

  @Override
  public CompletionStage<Void> submit(MetaBatch batch) {
    var stage = new CompletableFuture<Void>();
    writes.add(() -> durable.apply(batch));
    waiting.add(stage);
    if (!held) {
      release();
    }
    return stage;
  }

  @Override
  public void apply(MetaBatch batch) {
    throw new IllegalStateException("the loop must not block");
  }

  @Override
  public byte @Nullable [] get(Key key) {
    return durable.get(key);
  }

  @Override
  public List<Entry> range(KeyRange range, int limit) {
    return durable.range(range, limit);
  }
}
