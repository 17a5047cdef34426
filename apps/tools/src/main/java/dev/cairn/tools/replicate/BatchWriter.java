package dev.cairn.tools.replicate;

import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes batches to the standby in order, in the background. For one calling thread.
final class BatchWriter implements AutoCloseable {
  private final Standby standby;
  private final Consumer<ReplicationState> onWritten;
  private @Nullable Worker writing;
  private volatile ReplicationState state;
  private volatile boolean isDeclined;

  /// @param onWritten its calls never overlap
  BatchWriter(Standby standby, ReplicationState start, Consumer<ReplicationState> onWritten) {
    this.standby = standby;
    this.state = start;
    this.onWritten = onWritten;
  }

  /// The state after the last write that is known to have committed.
  ReplicationState state() {
    return state;
  }

  boolean isBusy() {
    return writing != null && !writing.isDone();
  }

  /// Waits for the last write, and throws its failure. Returns false if its update declined.
  boolean await() {
    if (writing != null) {
      writing.await();
    }
    return !isDeclined;
  }

  /// Call [#await] first. The parts of a large batch come from the caller's reader, so this writes
  /// those before it returns.
  void write(Standby.Update update, BatchReader.Batch batch) {
    if (batch.isLarge()) {
      record(standby.writeInParts(update, batch.parts()));
    } else {
      var changes = batch.parts().next();
      writing = new Worker("replicate-write", () -> record(standby.write(update, changes)));
    }
  }

  private void record(Optional<ReplicationState> next) {
    isDeclined = next.isEmpty();
    if (next.isPresent()) {
      state = next.get();
      onWritten.accept(next.get());
    }
  }

  /// Lets the write in progress end, unless the caller is interrupted.
  @Override
  public void close() {
    if (writing != null) {
      try (var last = writing) {
        last.join();
      }
    }
  }
}
