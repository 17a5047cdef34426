package dev.cairn.backup.restore;

import dev.cairn.backup.br.BrKeys;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import kvproto.backup.File;
import org.jspecify.annotations.Nullable;

/// Turns the SST files of one range of BR's backup into records, a pair at a time. It throws
/// `UnusableDataException` at the first pair that does not belong there, and at the end of a file
/// whose sums differ from the manifest's.
///
/// @param range in stored keys
/// @param files by column family
record BrRangeReader(
    BrDataFile.Fetcher fetcher, RawFormat format, KeyRange range, Map<ColumnFamily, File> files) {
  /// The first bytes of the transactional keys of API V2: a keyspace's, and TiDB's.
  private static final String TXN_MODES = "xmt";

  void readRaw(Consumer<BackupRecord> sink) {
    files.forEach((family, listed) -> {
      try (var file = fetcher.open(listed)) {
        // TiKV 5 sums up the stored pairs, with their expiry times, and later versions the
        // client's.
        boolean countsStored = listed.getTotalBytes() == file.storedBytes();
        var previous = Key.EMPTY;
        while (file.next()) {
          var pair = rawPair(file, family, countsStored);
          // API V2 has versions of a raw key, the newest first.
          if (!pair.key().equals(previous)) {
            sink.accept(pair);
          }
          previous = pair.key();
        }
        file.checkSums();
      }
    });
  }

  private BackupRecord.Raw rawPair(BrDataFile file, ColumnFamily family, boolean countsStored) {
    byte[] fileKey = file.key();
    byte[] value = file.value();
    Key key;
    try {
      boolean isV2 = format == RawFormat.V2;
      key = Key.of(isV2 ? BrKeys.rawV2StoredKey(fileKey) : BrKeys.storedKey(fileKey));
      byte[] clientValue = format.value(value);
      if (countsStored) {
        file.count(isV2 ? BrKeys.storedKey(fileKey) : key.bytes(), value);
      } else {
        file.count(isV2 ? StoredKeys.clientKey(key) : key.bytes(), clientValue);
      }
    } catch (CairnException malformed) {
      throw file.invalid(malformed);
    }
    checkInRange(file, key);
    return new BackupRecord.Raw(family, key, value);
  }

  /// Each key has one version. The `default` file has the long values, in the same order.
  void readTransactional(File writeFile, Consumer<BackupRecord> sink) {
    var valueFile = files.get(ColumnFamily.DEFAULT);
    try (var writes = fetcher.open(writeFile);
        var values = valueFile == null ? null : fetcher.open(valueFile)) {
      var previous = Key.EMPTY;
      while (writes.next()) {
        var version = version(writes, values);
        if (version.key().equals(previous)) {
          throw writes.invalid("it has several versions of the key " + previous);
        }
        previous = version.key();
        sink.accept(version);
      }
      writes.checkSums();
      if (values != null) {
        if (values.next()) {
          throw values.invalid("it has a value without a write record");
        }
        values.checkSums();
      }
    }
  }

  private BackupRecord.Version version(BrDataFile writes, @Nullable BrDataFile values) {
    byte[] fileKey = writes.key();
    byte[] clientKey;
    WriteRecord record;
    try {
      clientKey = BrKeys.clientKey(fileKey);
      record = WriteRecord.decode(fileKey, writes.value());
    } catch (CairnException malformed) {
      throw writes.invalid(malformed);
    }
    var key = Key.of(Arrays.copyOfRange(fileKey, 1, fileKey.length - Long.BYTES));
    checkInRange(writes, key);
    if (format == RawFormat.V2 && TXN_MODES.indexOf(key.bytes()[0]) < 0) {
      throw writes.invalid(Printable.marked(clientKey) + " is not a transactional key of API V2");
    }
    if (record.kind() != WriteRecord.Kind.PUT) {
      throw writes.invalid("it has a record other than a put, as only incremental backups do");
    }
    byte[] value = record.shortValue();
    if (value != null) {
      writes.count(clientKey, value);
    } else {
      byte[] valueKey = BrKeys.fileKey(StoredKeys.version(key, record.startTs()));
      if (values == null || !values.next() || !Arrays.equals(values.key(), valueKey)) {
        throw writes.invalid("the backup lacks the value of " + Printable.marked(clientKey));
      }
      value = values.value();
      values.count(clientKey, value);
    }
    return new BackupRecord.Version(key, StoredKeys.timestamp(fileKey), value, false);
  }

  private void checkInRange(BrDataFile file, Key key) {
    if (key.isEmpty()) {
      throw file.invalid("it has an empty key");
    }
    if (!range.contains(key)) {
      throw file.invalid("it has the key " + key + " outside its range " + range);
    }
  }
}
