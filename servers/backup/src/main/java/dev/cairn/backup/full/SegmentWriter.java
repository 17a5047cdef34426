package dev.cairn.backup.full;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.scan.RawScanner;
import dev.cairn.backup.scan.SnapshotWriter;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.LockScan;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.record.Lock;
import java.util.HashSet;
import java.util.Map;
import java.util.TreeMap;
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
  private final MvccReadOptions options;
  private long rawPairs;

  SegmentWriter(RegionSnapshot snapshot, BackupSpec spec, RawFormat format, Throttle throttle) {
    this.snapshot = snapshot;
    this.spec = spec;
    this.format = format;
    this.meter = throttle.newMeter();
    this.transactional = format != RawFormat.V1TTL;
    var known = spec.knownLocks();
    this.options =
        new MvccReadOptions(
            spec.backupTs(),
            MvccReadOptions.Isolation.SNAPSHOT,
            known.invisible(),
            known.committed().keySet());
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
        : new RangeOutcome.Done(new Segment(range, snapshot.position(), rawPairs, written));
  }

  /// Null if the reads so far are valid.
  private @Nullable RangeOutcome validate() {
    var removed = snapshot.view().confirm();
    if (removed != null) {
      return new RangeOutcome.Unavailable(snapshot.range(), removed);
    }
    var tooOld =
        transactional
            ? SafePointCheck.range(snapshot.view(), snapshot.range(), spec.backupTs())
            : null;
    return tooOld == null ? null : new RangeOutcome.Failed(tooOld.getAbort());
  }

  private Map<Key, Lock> blockingLocks() {
    var found = new TreeMap<Key, Lock>();
    var transactions = new HashSet<Long>();
    LockScan.Sink sink =
        (key, lock) -> {
          if (found.size() < LOCKS_MAX
              && options.checkLock(key, lock) == MvccReadOptions.LockEffect.BLOCKED
              && transactions.add(lock.startTs())) {
            found.put(key, lock);
          }
          return found.size() < LOCKS_MAX;
        };
    snapshot.memoryLocks().forEach(sink::accept);
    LockScan.run(snapshot.data(), snapshot.range(), sink);
    return found;
  }

  private void scanVersions(Consumer<BackupRecord> sink) {
    // A forward scan does not use the cache of latest writes, so an empty one will do.
    var noCache = new LatestWriteCache(0, 0);
    var scanner =
        new MvccScanner(
            snapshot.data(), snapshot.range(), snapshot.memoryLocks(), noCache, options, false);
    scanner.scanForward((key, result) -> {
      if (!(result instanceof GetResult.Value(var value, var commitTs))) {
        throw new IllegalStateException("key " + key + " is blocked after the check for locks");
      }
      sink.accept(
          new BackupRecord.Version(
              key, commitTs == 0 ? commitTsOfLock(key) : commitTs, value, false));
      return true;
    });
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
