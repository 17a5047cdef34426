package dev.cairn.backup.restore;

import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.tso.Timestamps;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The [LogInventory] files of a log backup, as of one moment. Immutable.
final class LogInventories {
  /// By store and `sinceTs`.
  private final Map<Long, NavigableMap<Long, LogInventory>> byStore = new TreeMap<>();

  private LogInventories(Iterable<LogInventory> all) {
    for (var one : all) {
      byStore
          .computeIfAbsent(one.store(), _ -> new TreeMap<>(Long::compareUnsigned))
          .put(one.sinceTs(), one);
    }
  }

  /// Skips those that are damaged, or that an undone start has left.
  static LogInventories read(
      ExternalStorage log,
      long taskStartTs,
      BiConsumer<List<String>, Consumer<String>> forEach,
      Consumer<String> onDamage) {
    var found = new ConcurrentLinkedQueue<LogInventory>();
    forEach.accept(
        log.list(LogInventory.DIRECTORY),
        name -> {
          var inventory = JsonFile.readIfIntact(log, name, LogInventory.class, onDamage);
          if (inventory != null && inventory.taskStartTs() == taskStartTs) {
            found.add(inventory);
          }
        });
    return new LogInventories(found);
  }

  Stream<LogInventory> all() {
    return byStore.values().stream().flatMap(ofStore -> ofStore.values().stream());
  }

  Stream<DestroyedRange> destroyed() {
    return all().flatMap(one -> one.destroyed().stream());
  }

  private NavigableMap<Long, LogInventory> of(long store) {
    return byStore.getOrDefault(store, Collections.emptyNavigableMap());
  }

  /// Whether an inventory was written after this flush, in its session.
  boolean covers(FlushManifest flush) {
    var entry = of(flush.store()).floorEntry(flush.flushTs());
    return entry != null && !Timestamps.isAfter(flush.flushTs(), entry.getValue().flushTs());
  }

  /// Whether this flush directly follows an inventory, as when its store ended before the next.
  boolean isNextAfterOne(FlushManifest flush) {
    var entry = of(flush.store()).floorEntry(flush.flushTs());
    return entry != null && entry.getValue().lastManifest().equals(flush.previous());
  }

  /// The start of the inventory that covers a flush of `store` at `flushTs`, if one does.
  OptionalLong startBefore(long store, long flushTs) {
    var entry = of(store).lowerEntry(flushTs);
    return entry == null || Timestamps.isAfter(flushTs, entry.getValue().flushTs())
        ? OptionalLong.empty()
        : OptionalLong.of(entry.getKey());
  }

  /// Whether `store` has begun an inventory after `fromTs` and up to `toTs`.
  boolean beginsBetween(long store, long fromTs, long toTs) {
    var next = of(store).higherKey(fromTs);
    return next != null && !Timestamps.isAfter(next, toTs);
  }
}
