package dev.cairn.backup.full;

import dev.cairn.backup.br.BrFiles;
import dev.cairn.backup.br.BrKeys;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.read.RawPairScan;
import dev.cairn.mvcc.read.Version;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Writes the data of one [RegionSnapshot] in BR's format. Blocks; for one use.
final class SstExporter {
  /// BR resolves only the keys that it is told of, so a large transaction needs many reported.
  private static final int LOCKS_MAX = 512;

  /// Cairn stores no timestamp with a raw key. Every later write in TiKV supersedes this one.
  private static final long RAW_TIMESTAMP = 1;

  /// What the exports of one request share.
  record Job(long store, BackupSpec spec, SstSpec sst, SstScratch scratch, BrFiles files) {}

  private final Job job;
  private final RegionSnapshot snapshot;
  private final SnapshotReader reader;
  private final Throttle.Meter meter;

  SstExporter(Job job, RegionSnapshot snapshot, Throttle throttle) {
    this.job = job;
    this.snapshot = snapshot;
    this.reader = new SnapshotReader(snapshot, job.spec());
    this.meter = throttle.newMeter();
  }

  /// Looks for locks first, so that an attempt that must be repeated writes no files.
  RangeOutcome write() {
    var invalid = validate();
    if (invalid != null) {
      return invalid;
    }
    var content = job.sst().content();
    if (content instanceof SstSpec.Transactions) {
      var locks = reader.blockingLocks(LOCKS_MAX, _ -> true);
      if (!locks.isEmpty()) {
        return new RangeOutcome.Locked(snapshot.range(), locks);
      }
    }
    var keys = clientKeys();
    if (keys == null) {
      return new RangeOutcome.Exported(List.of());
    }
    snapshot.data().prepareBulkScan();
    List<SstRange> ranges;
    try (var out = new SstRangeWriter(job, snapshot.view().region(), keys, meter)) {
      switch (content) {
        case SstSpec.Transactions txn -> writeVersions(txn.afterTs(), out);
        case SstSpec.RawPairs raw -> writeRawPairs(raw, out);
      }
      ranges = out.finish();
    }
    invalid = validate();
    return invalid != null ? invalid : new RangeOutcome.Exported(ranges);
  }

  /// Null if the reads so far are valid.
  private @Nullable RangeOutcome validate() {
    if (!(job.sst().content() instanceof SstSpec.Transactions txn)) {
      return reader.validate(0);
    }
    if (txn.afterTs() == 0) {
      return reader.validate(job.spec().backupTs());
    }
    // GC removes a deletion together with the key, so it must not have passed the previous backup.
    var invalid = reader.validate(txn.afterTs());
    if (invalid instanceof RangeOutcome.Failed(var reason, _)) {
      return incomplete(reason);
    }
    return invalid != null ? invalid : checkBreaks(txn);
  }

  private @Nullable RangeOutcome checkBreaks(SstSpec.Transactions txn) {
    var range = snapshot.range();
    List<HistoryBreak> breaks;
    try {
      breaks = txn.breaksAfter().apply(txn.afterTs()).join();
    } catch (CompletionException _) {
      return BackupJob.busy(range, "PD is unavailable to list the breaks in history");
    }
    RangeOutcome wait = null;
    for (var one : breaks) {
      if (!one.range().overlaps(range)) {
        continue;
      }
      if (one.isMissedFrom(txn.afterTs())) {
        return incomplete("the history has a break, with the cause " + one.cause());
      }
      if (one.isPending() && !Timestamps.isAfter(one.commitTs(), txn.afterTs())) {
        wait = BackupJob.busy(range, "a range deletion or an import is running");
      }
    }
    return wait;
  }

  private static RangeOutcome incomplete(String reason) {
    return new RangeOutcome.Failed(
        "take a full backup, because an incremental one would miss changes since the last backup: "
            + reason);
  }

  /// The client keys in the snapshot's range, or null if there can be none. In API V1 a Region may
  /// have raw keys as its bounds, which stand for the next transactional key.
  private @Nullable KeyRange clientKeys() {
    var range = snapshot.range();
    if (job.sst().content() instanceof SstSpec.RawPairs raw && raw.stored() != RawFormat.V2) {
      return range;
    }
    var start = Key.of(MemComparable.firstKeyFrom(range.start().bytes()));
    var end = Key.of(MemComparable.firstKeyFrom(range.end().bytes()));
    return !range.end().isEmpty() && start.equals(end) ? null : new KeyRange(start, end);
  }

  private void writeVersions(long afterTs, SstRangeWriter out) {
    reader
        .scanner()
        .scanVersions(
            afterTs,
            (key, version, value) -> {
              if (version.isPut() || afterTs != 0) {
                writeVersion(key, version, value, out);
              }
            });
  }

  /// A pair counts in the file that has its value. The write record loses the marks of rollbacks,
  /// since a GC fence would hide it in a cluster that lacks the later version.
  private void writeVersion(Key key, Version version, byte[] value, SstRangeWriter out) {
    if (key.compareTo(snapshot.range().start()) < 0) {
      throw new RecordException(
          "Region %d begins within the versions of key %s; merge it with the Region before it"
              .formatted(snapshot.view().region().id(), key));
    }
    byte[] clientKey = StoredKeys.clientKey(key);
    out.startKey(clientKey, key.length() + value.length);
    var write = version.record();
    var copy =
        WriteRecord.of(write.kind(), write.startTs(), write.shortValue())
            .withSource(write.source());
    var file = out.file(ColumnFamily.WRITE);
    file.put(BrKeys.fileKey(StoredKeys.version(key, version.commitTs())), copy.encode());
    if (version.isPut() && write.shortValue() == null) {
      file = out.file(ColumnFamily.DEFAULT);
      file.put(BrKeys.fileKey(StoredKeys.version(key, write.startTs())), value);
    }
    file.count(clientKey, value);
  }

  private void writeRawPairs(SstSpec.RawPairs raw, SstRangeWriter out) {
    var region = snapshot.view().region().range();
    var classifier = new PairClassifier(raw.stored());
    try (var scan =
        new RawPairScan(snapshot.data(), raw.family(), snapshot.range(), region, classifier)) {
      while (scan.next()) {
        if (scan.isRaw()) {
          writeRawPair(raw, scan.key(), scan.value(), out);
        } else if (raw.family() != ColumnFamily.DEFAULT) {
          throw new RecordException(
              "the column family '%s' holds records of transactions in this range; use 'br backup txn'"
                  .formatted(raw.family().familyName()));
        }
      }
    }
  }

  private static void writeRawPair(
      SstSpec.RawPairs raw, byte[] storedKey, byte[] storedValue, SstRangeWriter out) {
    var format = raw.stored();
    if (!format.isLive(storedValue, raw.nowSeconds())) {
      return;
    }
    byte[] clientKey = format == RawFormat.V2 ? MemComparable.decode(storedKey) : storedKey;
    out.startKey(clientKey, storedKey.length + storedValue.length);
    byte[] key = raw.writtenKey(clientKey);
    byte[] value = format.value(storedValue);
    var file = out.file(raw.family());
    file.put(
        raw.written() == RawFormat.V2
            ? BrKeys.rawV2FileKey(MemComparable.encode(key), RAW_TIMESTAMP)
            : BrKeys.fileKey(key),
        raw.converts() ? raw.written().encode(value, format.expiry(storedValue)) : storedValue);
    file.count(key, value);
  }
}
