package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Reads;
import dev.cairn.mvcc.record.CommitRecord;
import dev.cairn.mvcc.record.LastChange;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.Timestamps;
import org.jspecify.annotations.Nullable;

/// Reads the locks, write records and values of single keys from the engine. Throws
/// [RecordException] on a corrupt record. Not thread-safe; must be closed.
public final class Versions implements AutoCloseable {
  /// Seeks to a record further away than this, and steps to a nearer one.
  private static final int WALKED_MAX = 8;

  private static final byte[] NO_BYTES = {};

  private final Reads reads;
  private @Nullable Cursor commits;

  /// Does not take ownership of `reads`.
  public Versions(Reads reads) {
    this.reads = reads;
  }

  /// The lock of a key, or null.
  public @Nullable Lock lock(Key key) {
    byte[] found = reads.get(ColumnFamily.LOCK, key.bytes());
    return found == null ? null : Lock.decode(key, found);
  }

  /// The key's newest write record of any kind at or before `timestamp`, or null.
  public @Nullable Version newest(Key key, long timestamp) {
    var cursor = commits();
    return cursor.seek(StoredKeys.version(key, timestamp)) ? version(cursor, key) : null;
  }

  /// The key's write record at exactly `timestamp`, or null.
  @Nullable Version at(Key key, long timestamp) {
    byte[] place = StoredKeys.version(key, timestamp);
    byte[] found = reads.get(ColumnFamily.WRITE, place);
    return found == null ? null : new Version(timestamp, CommitRecord.decode(place, found));
  }

  private Cursor commits() {
    var cursor = commits;
    if (cursor == null) {
      cursor = reads.cursor(ColumnFamily.WRITE, KeyRange.ALL);
      commits = cursor;
    }
    return cursor;
  }

  /// Drops the cursor, so that later reads see newer commits.
  void lookAnew() {
    close();
    commits = null;
  }

  /// The key's next older record after the one last returned by [#newest] or this method, or null.
  public @Nullable Version older(Key key) {
    var cursor = commits;
    return cursor != null && cursor.next() ? version(cursor, key) : null;
  }

  /// The version under the cursor, or null if it belongs to another key.
  static @Nullable Version version(Cursor cursor, Key key) {
    byte[] place = cursor.key();
    return StoredKeys.isVersionOf(place, key)
        ? new Version(StoredKeys.timestamp(place), CommitRecord.decode(place, cursor.value()))
        : null;
  }

  /// The newest put or delete visible at `timestamp`, or null.
  public @Nullable Version change(Key key, long timestamp) {
    var newest = newest(key, timestamp);
    return newest == null ? null : change(commits(), newest, key, timestamp);
  }

  /// The same, with the cursor on `from`, which may be any version of the key.
  static @Nullable Version change(Cursor cursor, Version from, Key key, long timestamp) {
    // Never return a change older than a record's last-change ts: if that change is missing, GC has
    // deleted it.
    long oldest = 0;
    int walked = 0;
    Version version = from;
    while (version != null && !Timestamps.isBefore(version.commitTs(), oldest)) {
      long next = timestamp;
      boolean isFar = ++walked % WALKED_MAX == 0;
      if (!Timestamps.isAfter(version.commitTs(), timestamp)) {
        var change = version.record().lastChange();
        if (!version.record().holdsAt(timestamp)) {
          return null;
        }
        if (version.record().kind().isChange()) {
          return version;
        }
        if (change.isNone()) {
          return null;
        }
        oldest = Timestamps.later(oldest, change.timestamp());
        next = change.timestamp();
        isFar = change.versions() > WALKED_MAX;
      }
      boolean more = isFar ? cursor.seek(StoredKeys.version(key, next)) : cursor.next();
      version = more ? version(cursor, key) : null;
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
      return newest.record().lastChange().further();
    }
    // Rollback records have no last change.
    var change = change(key, newest.commitTs());
    return change == null ? LastChange.NONE : new LastChange(change.commitTs(), 2);
  }

  /// The value of a committed put.
  public byte[] value(Key key, CommitRecord put) {
    byte[] value = put.shortValue();
    return value != null ? value : longValue(reads, key, put.startTs());
  }

  /// The transaction's own uncommitted write to a key: its value, empty for a delete, or null if
  /// none.
  public byte @Nullable [] written(Key key, long startTs) {
    var lock = lock(key);
    if (lock == null || lock.startTs() != startTs) {
      return null;
    }
    return switch (lock.kind()) {
      case PUT -> value(key, lock);
      case DELETE -> NO_BYTES;
      case LOCK, PESSIMISTIC -> null;
    };
  }

  /// Loads the value written at `startTs` from the `default` column family.
  static byte[] longValue(Reads reads, Key key, long startTs) {
    byte[] value = reads.get(ColumnFamily.DEFAULT, StoredKeys.version(key, startTs));
    if (value == null) {
      throw new RecordException(
          "value of key %s with start_ts %s is missing from the default column family"
              .formatted(Printable.marked(key.bytes()), Long.toUnsignedString(startTs)));
    }
    return value;
  }

  /// The value of a prewritten put.
  byte[] value(Key key, Lock put) {
    byte[] value = put.shortValue();
    return value != null ? value : longValue(reads, key, put.startTs());
  }

  @Override
  public void close() {
    if (commits != null) {
      commits.close();
    }
  }
}
