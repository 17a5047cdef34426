package dev.cairn.multiraft.group;

import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.raft.log.Entry;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the bytes of the entries queued for the log writer and the apply workers. Those queues
/// are unbounded, because accepted work must complete, so callers check this before they accept
/// more. Thread-safe.
public final class Backlog {
  private final AtomicLong bytes = new AtomicLong();

  public long bytes() {
    return bytes.get();
  }

  /// Adds the entries and returns their size, to be passed to [#remove].
  long add(List<Entry> entries) {
    long weight = 0;
    for (var entry : entries) {
      weight += entry.weight();
    }
    bytes.addAndGet(weight);
    return weight;
  }

  void remove(long weight) {
    bytes.addAndGet(-weight);
  }

  /// Counts the entries until `task`, which applies them, has written its batch.
  ApplyTask counted(List<Entry> entries, ApplyTask task) {
    long weight = add(entries);
    return context -> {
      task.run(context);
      context.afterWrite(() -> remove(weight));
    };
  }
}
