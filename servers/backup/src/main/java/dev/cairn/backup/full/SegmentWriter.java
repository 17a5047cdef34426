package dev.cairn.backup.full;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DamagedKeys;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.scan.RawScanner;
import dev.cairn.backup.scan.SnapshotWriter;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.record.Lock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the data of one [RegionSnapshot] as a [Segment]. Blocks; for one use.
final class SegmentWriter {
  private static final int LOCKS_MAX = 64;

  private final RegionSnapshot snapshot;
  private final BackupSpec spec;
  private final RawFormat format;
  private final Throttle.Meter meter;
  private final boolean transactional;
  private final SnapshotReader reader;
  private final Set<Key> damagedKeys = new TreeSet<>();
  private long rawPairs;

  SegmentWriter(RegionSnapshot snapshot, BackupSpec spec, RawFormat format, Throttle throttle) {
    this.snapshot = snapshot;
    this.spec = spec;
    this.format = format;
    this.meter = throttle.newMeter();
    this.transactional = format != RawFormat.V1TTL;
    this.reader = new SnapshotReader(snapshot, spec);
  }

  /// Looks for locks first, so that an attempt that must be repeated writes no files.
  RangeOutcome write(ExternalStorage storage, String namePrefix, int fileBytes) {
    var range = snapshot.range();
    var invalid = validate();
    if (invalid != null) {
      return invalid;
    }
    var locks = transactional ? blockingLocks() : Map.<Key, Lock>of();
    if (!locks.isEmpty()) {
      return new RangeOutcome.Locked(range, locks);
    }
    snapshot.data().prepareBulkScan();
    var files =
        new SnapshotWriter(storage, namePrefix, snapshot.position(), spec.backupTs(), fileBytes);
    Consumer<BackupRecord> sink =
        record -> {
          meter.add(record.size());
          files.accept(record);
        };
    if (transactional) {
      scanVersions(sink);
    }
    scanRawPairs(sink);
    meter.flush();
    var written = files.finish();
    invalid = validate();
    return invalid != null
        ? invalid
        : new RangeOutcome.Done(
            new Segment(range, snapshot.position(), rawPairs, written, List.copyOf(damagedKeys)));
  }

  private @Nullable RangeOutcome validate() {
    return reader.validate(transactional ? spec.backupTs() : 0);
  }

  /// One lock of each transaction.
  private Map<Key, Lock> blockingLocks() {
    var transactions = new HashSet<Long>();
    return reader.blockingLocks(LOCKS_MAX, lock -> transactions.add(lock.startTs()));
  }

  private void scanVersions(Consumer<BackupRecord> sink) {
    reader
        .scanner()
        .skippingDamage(this::onDamagedKey)
        .scanForward((key, result) -> {
          if (!(result instanceof GetResult.Value(var value, var commitTs))) {
            throw new IllegalStateException("key " + key + " is blocked after the check for locks");
          }
          sink.accept(
              new BackupRecord.Version(
                  key, commitTs == 0 ? commitTsOfLock(key) : commitTs, value, false));
          return true;
        });
  }

  private void onDamagedKey(Key key) {
    meter.add(key.length());
    if (damagedKeys.size() < DamagedKeys.NAMED_MAX) {
      damagedKeys.add(key);
    }
  }

  /// The commit ts of a value that was read from the lock of a committed transaction.
  private long commitTsOfLock(Key key) {
    var lock = snapshot.memoryLocks().get(key);
    if (lock == null) {
      byte[] stored = snapshot.data().get(ColumnFamily.LOCK, key.bytes());
      lock = stored == null ? null : Lock.decode(key, stored);
    }
    return lock == null ? 0 : spec.knownLocks().committed().getOrDefault(lock.startTs(), 0L);
  }

  private void scanRawPairs(Consumer<BackupRecord> sink) {
    RawScanner.scan(
        snapshot.data(),
        snapshot.range(),
        format,
        record -> {
          rawPairs++;
          sink.accept(record);
        });
  }
}
