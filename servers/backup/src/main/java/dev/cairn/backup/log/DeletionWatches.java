package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Tells [RangeDeletionGuard] which deletions of versions have been flushed. Thread-safe.
final class DeletionWatches {
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

  /// Waits for the deletion of a range that begins at a key.
  final class Watch {
    private final Key start;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final AtomicInteger flushesLeft = new AtomicInteger(Integer.MAX_VALUE);

    private Watch(Key start) {
      this.start = start;
    }

    boolean isFlushed() {
      return result.getNow(false);
    }

    /// Whether the deletion is flushed by the first flush that starts after this call and succeeds.
    /// False if the session ends before that.
    CompletableFuture<Boolean> afterNextFlush() {
      // One may be running.
      flushesLeft.set(2);
      return result;
    }

    void close() {
      finish(false);
    }

    private void finish(boolean isFlushed) {
      watches.remove(this);
      result.complete(isFlushed);
    }
  }

  Watch watch(Key start) {
    var watch = new Watch(start);
    watches.add(watch);
    return watch;
  }

  void onFlushed(List<Subscription.Change> changes) {
    if (watches.isEmpty()) {
      return;
    }
    for (var change : changes) {
      for (var record : change.records()) {
        if (record instanceof BackupRecord.VersionsDeleted(var range)) {
          watches.stream()
              .filter(watch -> watch.start.equals(range.start()))
              .forEach(watch -> watch.finish(true));
        }
      }
    }
    for (var watch : watches) {
      if (watch.flushesLeft.decrementAndGet() == 0) {
        watch.close();
      }
    }
  }

  /// The session has dropped its buffers.
  void onSessionEnded() {
    watches.forEach(Watch::close);
  }
}
