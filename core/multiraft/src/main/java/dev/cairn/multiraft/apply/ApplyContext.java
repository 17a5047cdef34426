package dev.cairn.multiraft.apply;

import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Holds the write batch that the tasks of an apply round share.
///
/// Thread: the apply worker.
public final class ApplyContext {
  private static final long BATCH_BYTES_MAX = 4L << 20;

  private final Engine engine;
  private final LockMergingBatch batch;
  private final Map<Long, Consumer<WriteBatch>> lastChanges = new TreeMap<>();
  private final List<Runnable> afterWrite = new ArrayList<>();

  ApplyContext(Engine engine) {
    this.engine = engine;
    this.batch = new LockMergingBatch(engine);
  }

  /// The batch in which tasks stage their changes.
  public WriteBatch batch() {
    return batch;
  }

  /// The engine. It does not reflect staged changes until [#writeBatch].
  public Engine engine() {
    return engine;
  }

  /// Runs `stage` just before the batch is written, unless a later call for `group` replaces it. So
  /// a batch holds one applied index per group, however many of its tasks it covers.
  public void stageLast(long group, Consumer<WriteBatch> stage) {
    lastChanges.put(group, stage);
  }

  /// Runs `action` after the current batch is written.
  public void afterWrite(Runnable action) {
    afterWrite.add(action);
  }

  /// Writes the batch and runs its callbacks. Call before a command that reads earlier results.
  public void writeBatch() {
    lastChanges.values().forEach(stage -> stage.accept(batch));
    lastChanges.clear();
    batch.write();
    for (int i = 0; i < afterWrite.size(); i++) {
      afterWrite.get(i).run();
    }
    afterWrite.clear();
  }

  void writeIfLarge() {
    if (batch.sizeBytes() >= BATCH_BYTES_MAX) {
      writeBatch();
    }
  }

  void close() {
    batch.close();
  }
}
