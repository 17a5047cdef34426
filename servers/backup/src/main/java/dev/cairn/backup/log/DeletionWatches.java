package dev.cairn.backup.log;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Tells [RangeDeletionGuard] which deletions of versions have been flushed. Thread-safe.
final class DeletionWatches {
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

  /// Waits for the deletion of a range that begins at a key.
  final class Watch {
    private final Key start;
    private volatile boolean flushed;

    private Watch(Key start) {
      this.start = start;
    }

    boolean isFlushed() {
      return flushed;
    }

    void close() {
      watches.remove(this);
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
              .forEach(watch -> watch.flushed = true);
        }
      }
    }
  }
}
