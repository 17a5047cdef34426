package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Tells [RangeDeletionGuard] which deletions of versions have been flushed. Thread-safe.
final class DeletionWatches {
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

  /// Waits for the deletion of a range.
  final class Watch {
    private final KeyRange range;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final AtomicInteger flushesLeft = new AtomicInteger(Integer.MAX_VALUE);

    private Watch(KeyRange range) {
      this.range = range;
    }

    /// An unbounded deletion is recorded up to the end of its Region.
    private boolean isDeletedBy(KeyRange deleted) {
      return range.start().equals(deleted.start())
          && (range.end().isEmpty() || deleted.contains(range));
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

  Watch watch(KeyRange range) {
    var watch = new Watch(range);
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
              .filter(watch -> watch.isDeletedBy(range))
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
