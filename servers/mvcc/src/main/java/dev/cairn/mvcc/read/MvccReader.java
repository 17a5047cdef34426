package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.record.LastChange;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import org.jspecify.annotations.Nullable;

/// Reads the locks, write records and values of single keys from the engine. Throws
/// [RecordException] on a corrupt record. Not thread-safe; must be closed.
public final class MvccReader implements AutoCloseable {
  /// Seeks to a record further away than this, and steps to a nearer one.
  private static final int SEEK_BOUND = 8;

  private static final byte[] NO_BYTES = {};

  private final Reads reads;
  private final KeyRange range;
  private @Nullable Cursor writeCursor;

  /// Does not take ownership of `reads`.
  public MvccReader(Reads reads) {
    this(reads, KeyRange.ALL);
  }

  /// A reader of the write records in `range`. No seek passes over the deleted records beyond it.
  public MvccReader(Reads reads, KeyRange range) {
    this.range = range;
    this.reads = reads;
  }

  /// The lock of a key, or null.
  public @Nullable Lock loadLock(Key key) {
    byte[] found = reads.get(ColumnFamily.LOCK, key.bytes());
    return found == null ? null : Lock.decode(key, found);
  }

  /// The key's newest write record of any kind at or before `timestamp`, or null.
  public @Nullable Version seekWrite(Key key, long timestamp) {
    var cursor = writeCursor();
    return cursor.seek(StoredKeys.version(key, timestamp)) ? currentVersion(cursor, key) : null;
  }

  /// The key's write record at exactly `timestamp`, or null.
  public @Nullable Version getWriteAt(Key key, long timestamp) {
    byte[] versionKey = StoredKeys.version(key, timestamp);
    byte[] found = reads.get(ColumnFamily.WRITE, versionKey);
    return found == null ? null : new Version(timestamp, WriteRecord.decode(versionKey, found));
  }

  private Cursor writeCursor() {
    var cursor = writeCursor;
    if (cursor == null) {
      cursor = reads.searchCursor(ColumnFamily.WRITE, range);
      writeCursor = cursor;
    }
    return cursor;
  }

  /// Drops the cursor, so that later reads see newer commits.
  void resetCursor() {
    close();
    writeCursor = null;
  }

  /// The key's next older record after the one last returned by [#seekWrite] or this method, or
  /// null.
  public @Nullable Version nextOlderWrite(Key key) {
    var cursor = writeCursor;
    return cursor != null && cursor.next() ? currentVersion(cursor, key) : null;
  }

  /// The version under the cursor, or null if it belongs to another key.
  static @Nullable Version currentVersion(Cursor cursor, Key key) {
    byte[] versionKey = cursor.key();
    return StoredKeys.isVersionOf(versionKey, key)
        ? new Version(
            StoredKeys.timestamp(versionKey), WriteRecord.decode(versionKey, cursor.value()))
        : null;
  }

  /// The newest put or delete visible at `timestamp`, or null.
  public @Nullable Version getPutOrDelete(Key key, long timestamp) {
    var newest = seekWrite(key, timestamp);
    return newest == null ? null : getPutOrDelete(writeCursor(), newest, key, timestamp);
  }

  /// The newest put or delete, or null, of a key whose newest record is `newest`.
  public @Nullable Version latestPutOrDelete(Key key, Version newest) {
    return newest.isChangeAt(Timestamps.MAX) ? newest : getPutOrDelete(key, Timestamps.MAX);
  }

  /// Like [#getPutOrDelete(Key, long)], with the cursor on `from`, which may be any version of the
  /// key.
  static @Nullable Version getPutOrDelete(Cursor cursor, Version from, Key key, long timestamp) {
    // Never return a change older than a record's last-change ts: if that change is missing, GC has
    // deleted it.
    long oldest = 0;
    int steps = 0;
    Version version = from;
    while (version != null && !Timestamps.isBefore(version.commitTs(), oldest)) {
      long next = timestamp;
      boolean shouldSeek = ++steps % SEEK_BOUND == 0;
      if (!Timestamps.isAfter(version.commitTs(), timestamp)) {
        var change = version.record().lastChange();
        if (!version.record().isValidAt(timestamp)) {
          return null;
        }
        if (version.record().kind().isChange()) {
          return version;
        }
        if (change.isNone()) {
          return null;
        }
        oldest = Timestamps.max(oldest, change.timestamp());
        next = change.timestamp();
        shouldSeek = change.versions() > SEEK_BOUND;
      }
      boolean more = shouldSeek ? cursor.seek(StoredKeys.version(key, next)) : cursor.next();
      version = more ? currentVersion(cursor, key) : null;
    }
    return null;
  }

  /// The last change to store in a lock-only record written after `newest`.
  public LastChange lastChange(Key key, @Nullable Version newest) {
    if (newest == null) {
      return LastChange.NONE;
    }
    if (newest.record().kind().isChange()) {
      return new LastChange(newest.commitTs(), 1);
    }
    if (!newest.record().lastChange().equals(LastChange.UNKNOWN)) {
      return newest.record().lastChange().forNextRecord();
    }
    // Rollback records have no last change.
    var change = getPutOrDelete(key, newest.commitTs());
    return change == null ? LastChange.NONE : new LastChange(change.commitTs(), 2);
  }

  /// What is wrong with the records of a key, or null.
  public @Nullable KeyDamage damage(Key key) {
    try (var scan =
        new DamageScan(reads, new KeyRange(key, Key.of(StoredKeys.version(key, 0)).next()))) {
      return scan.nextKey() == null ? null : scan.inspectNext();
    }
  }

  /// The value of a committed put.
  public byte[] value(Key key, WriteRecord put) {
    byte[] value = put.shortValue();
    return value != null ? value : loadValue(reads, key, put.startTs());
  }

  /// The transaction's own uncommitted write to a key: its value, empty for a delete, or null if
  /// none.
  public byte @Nullable [] bufferedValue(Key key, long startTs) {
    var lock = loadLock(key);
    if (lock == null || lock.startTs() != startTs) {
      return null;
    }
    return switch (lock.kind()) {
      case PUT -> value(key, lock);
      case DELETE -> NO_BYTES;
      case LOCK, PESSIMISTIC, SHARED -> null;
    };
  }

  /// Loads the value written at `startTs` from the `default` column family.
  static byte[] loadValue(Reads reads, Key key, long startTs) {
    byte[] value = reads.get(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs));
    if (value == null) {
      throw new RecordException(
          "value of key %s with start_ts %s is missing from the default column family"
              .formatted(Printable.marked(key.bytes()), Long.toUnsignedString(startTs)));
    }
    return value;
  }

  /// The value of a prewritten put.
  public byte[] value(Key key, Lock put) {
    byte[] value = put.shortValue();
    return value != null ? value : loadValue(reads, key, put.startTs());
  }

  @Override
  public void close() {
    if (writeCursor != null) {
      writeCursor.close();
    }
  }
}
