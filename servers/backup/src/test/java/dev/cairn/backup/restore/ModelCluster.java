package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RangeMax;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A random run of a cluster that writes a log backup and one full backup.
///
/// Subscriptions overlap, stamp late and lose what they have not flushed. The run avoids what a log
/// backup cannot capture: range deletions and repeated imports of a key that are never flushed, and
/// imports beneath a deletion.
final class ModelCluster {
  private static final int KEYS = 8;
  private static final int STORES = 3;

  final BackupFixture backup = new BackupFixture();
  final List<ModelHistory> keys = new ArrayList<>();
  private final Random random;
  private final List<Region> regions = new ArrayList<>();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final List<Segment> segments = new ArrayList<>();
  private final Map<Key, BackupRecord.Version> locks = new TreeMap<>();
  private final Set<Key> importedKeys = new HashSet<>();
  private final RangeMax<Long> checkpoints = new RangeMax<>(BackupFixture.START_TS);
  private long now = BackupFixture.START_TS;
  private long backupTs;
  private long finishedTs;

  private static final class Region {
    final KeyRange range;
    final long version;
    long index;

    Region(KeyRange range, long version, long index) {
      this.range = range;
      this.version = version;
      this.index = index;
    }
  }

  private record Change(long time, RecordBatch batch) {}

  private static final class Subscription {
    final Region region;
    final long store;
    final long lag;
    final List<Change> changes = new ArrayList<>();
    final List<FlushManifest.Image> images = new ArrayList<>();
    boolean active = true;

    Subscription(Region region, long store, long lag) {
      this.region = region;
      this.store = store;
      this.lag = lag;
    }
  }

  ModelCluster(long seed) {
    random = new Random(seed);
    IntStream.range(0, KEYS).forEach(i -> keys.add(new ModelHistory(BackupFixture.key("k" + i))));
    regions.add(new Region(KeyRange.ALL, 1, 5));
    for (int step = 0; step < 240 || finishedTs == 0; step++) {
      now++;
      if (step >= 100 && finishedTs == 0 && random.nextInt(6) == 0) {
        continueFullBackup();
      } else {
        step();
      }
    }
    List.copyOf(locks.keySet()).forEach(this::commit);
    regions.forEach(this::subscribe);
    IntStream.rangeClosed(1, STORES).forEach(this::flush);
  }

  long finishedTs() {
    return finishedTs;
  }

  long checkpoint() {
    return checkpoints.min();
  }

  private void step() {
    var history = keys.get(random.nextInt(KEYS));
    var key = history.key;
    var region = regionOf(key);
    var family = WinnerTable.RAW_FAMILIES.get(random.nextInt(3));
    long store = 1L + random.nextInt(STORES);
    byte[] value = random.nextInt(3) == 0 ? null : BackupFixture.bytes("v" + now);
    switch (random.nextInt(20)) {
      case 0, 1, 2 -> apply(region, new BackupRecord.Raw(family, key, value));
      case 3, 4, 5, 6 -> {
        locks.putIfAbsent(key, new BackupRecord.Version(key, now, value, false));
        if (random.nextInt(4) > 0) {
          commit(key);
        }
      }
      case 7, 8 -> importVersion(history);
      case 9 ->
          apply(region, new BackupRecord.RawDeleted(family, new KeyRange(key, region.range.end())));
      case 10 -> deleteVersions(region, new KeyRange(key, region.range.end()));
      case 11, 12, 13 -> subscribe(region);
      case 14 ->
          subscriptions.stream()
              .filter(one -> one.store == store)
              .forEach(one -> one.active = false);
      case 15 -> {
        subscriptions.removeIf(one -> one.store == store);
        backup.restart(store);
      }
      case 16 -> splitOrMerge(region, key);
      default -> flush(store);
    }
  }

  private Region regionOf(Key key) {
    return regions.stream().filter(region -> region.range.contains(key)).findFirst().orElseThrow();
  }

  private List<ModelHistory> keysIn(KeyRange range) {
    return keys.stream().filter(history -> range.contains(history.key)).toList();
  }

  private List<Subscription> subscribers(Region region) {
    return subscriptions.stream().filter(one -> one.active && one.region.equals(region)).toList();
  }

  private void apply(Region region, BackupRecord record) {
    now++;
    var position = new Position(region.version, ++region.index, 0);
    keysIn(region.range).forEach(history -> history.apply(now, record));
    subscribers(region)
        .forEach(one ->
            one.changes.add(
                new Change(now, new RecordBatch(position, now + one.lag, List.of(record)))));
  }

  private void applyAndFlush(Region region, BackupRecord record) {
    subscribers(region).stream()
        .findFirst()
        .ifPresent(one -> {
          apply(region, record);
          flush(one.store);
        });
  }

  private void commit(Key key) {
    var version = locks.remove(key);
    if (version != null) {
      apply(regionOf(key), version);
    }
  }

  private void deleteVersions(Region region, KeyRange range) {
    if (locks.keySet().stream().noneMatch(range::contains)) {
      applyAndFlush(region, new BackupRecord.VersionsDeleted(range));
    }
  }

  private void importVersion(ModelHistory history) {
    var key = history.key;
    long ts = Math.max(BackupFixture.START_TS + 1, now - random.nextInt(120));
    var newer = history.versions().stream().filter(version -> version.commitTs() >= ts).toList();
    if (locks.containsKey(key)
        || newer.stream()
            .anyMatch(version -> version.value() == null || version.commitTs() == ts)) {
      return;
    }
    var version = new BackupRecord.Version(key, ts, BackupFixture.bytes("i" + now), true);
    if (importedKeys.add(key) && newer.isEmpty()) {
      apply(regionOf(key), version);
    } else {
      applyAndFlush(regionOf(key), version);
    }
  }

  private void splitOrMerge(Region region, Key key) {
    var range = region.range;
    if (range.start().equals(key)) {
      var left =
          regions.stream().filter(one -> one.range.end().equals(key)).findFirst().orElseThrow();
      regions.remove(left);
      regions.add(
          new Region(
              new KeyRange(left.range.start(), range.end()),
              Math.max(left.version, region.version) + 1,
              left.index + 1));
    } else {
      regions.add(new Region(new KeyRange(range.start(), key), region.version + 1, 5));
      regions.add(new Region(new KeyRange(key, range.end()), region.version + 1, region.index + 1));
    }
    regions.remove(region);
  }

  private void subscribe(Region region) {
    now++;
    var records = new ArrayList<BackupRecord>();
    for (var history : keysIn(region.range)) {
      records.addAll(history.rawPairs());
      for (var version : history.versions()) {
        if (version.commitTs() > checkpoint() || version.imported()) {
          records.add(version);
        }
        if (version.commitTs() <= checkpoint()) {
          break;
        }
      }
    }
    var one = new Subscription(region, 1 + random.nextInt(STORES), random.nextInt(40));
    var position = Position.ofSnapshot(region.version, region.index);
    one.changes.add(new Change(now, new RecordBatch(position, now + one.lag, records)));
    one.images.add(new FlushManifest.Image(region.range, position, now + one.lag));
    subscriptions.add(one);
  }

  private void flush(long store) {
    var own = subscriptions.stream().filter(one -> one.store == store).toList();
    own.forEach(one -> one.changes.forEach(change -> now = Math.max(now, change.batch().stamp())));
    now++;
    var batches = new ArrayList<RecordBatch>();
    var images = new ArrayList<FlushManifest.Image>();
    var reached = new ArrayList<FlushManifest.Checkpoint>();
    for (var one : own) {
      var range = one.region.range;
      for (var change : one.changes) {
        batches.add(change.batch());
        keysIn(range).forEach(history -> history.onLogged(change.time(), change.batch().stamp()));
      }
      images.addAll(one.images);
      one.changes.clear();
      one.images.clear();
      if (one.active && regions.contains(one.region)) {
        long ts =
            locks.values().stream()
                .filter(lock -> range.contains(lock.key()))
                .map(lock -> lock.commitTs() - 1)
                .reduce(now, Math::min);
        reached.add(new FlushManifest.Checkpoint(range, ts));
        checkpoints.raise(range, ts);
      }
    }
    Collections.shuffle(batches, random);
    backup.publish(store, now, List.of(backup.dataFile(store, now, batches)), images, reached);
  }

  private void continueFullBackup() {
    if (backupTs == 0) {
      backupTs = now;
      return;
    }
    var start = segments.isEmpty() ? Key.EMPTY : segments.getLast().range().end();
    var region = regionOf(start);
    var range = new KeyRange(start, region.range.end());
    keysIn(range).forEach(history -> commit(history.key));
    var records = new ArrayList<BackupRecord>();
    for (var history : keysIn(range)) {
      records.addAll(history.read(backupTs));
      history.onSnapshot(now);
    }
    segments.add(backup.segment(range, Position.ofSnapshot(region.version, region.index), records));
    if (range.end().isEmpty()) {
      finishedTs = ++now;
      backup.finishFull(backupTs, finishedTs, segments);
    }
  }

  /// Truncates the log as far as the full backup allows.
  void truncate() {
    TestTruncation.truncate(backup.log, Math.min(backupTs, checkpoint()), false);
  }
}
