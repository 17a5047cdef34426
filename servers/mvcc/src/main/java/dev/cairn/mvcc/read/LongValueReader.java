package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.ReadAheadCursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads the values in the `default` column family for a forward scan. They are in the same order
/// as the write records, so a cursor step usually replaces a lookup. Not thread-safe.
final class LongValueReader implements AutoCloseable {
  /// The number of cursor steps that cost about as much as a lookup.
  private static final int STEPS_MAX = 4;

  private static final int BACKOFF_LOOKUPS_MAX = 64;

  /// After a longer value the next one is looked up, since steps would load its old versions.
  private static final int STEPPED_BYTES_MAX = 4_096;

  private final Snapshot snapshot;
  private final KeyRange range;
  private @Nullable ReadAheadCursor cursor;
  private int expected;

  /// Whether the cursor is on the value that was read last.
  private boolean isPositioned;

  /// The lookups before the cursor is used. One at first, because opening it costs more.
  private int lookupsLeft = 1;

  /// Doubles while steps fail to reach the next value, as they do if keys have many versions.
  private int backoffLookups = 1;

  LongValueReader(Snapshot snapshot, KeyRange range) {
    this.snapshot = snapshot;
    this.range = range;
  }

  /// Says how many values the caller is about to read, so that they can be read ahead.
  void expect(int values) {
    expected = values;
  }

  /// The value written at `startTs`. Keys must ascend.
  byte[] read(Key key, long startTs) {
    expected--;
    byte[] value = lookupsLeft > 0 ? null : moveTo(StoredKeys.version(key, startTs));
    isPositioned = value != null;
    if (value == null) {
      value = MvccReader.loadValue(snapshot, key, startTs);
      lookupsLeft--;
    }
    lookupsLeft = Math.max(lookupsLeft, value.length > STEPPED_BYTES_MAX ? 1 : 0);
    return value;
  }

  private byte @Nullable [] moveTo(byte[] version) {
    var values = cursor;
    if (values == null) {
      if (!range.contains(Key.of(version))) {
        return null;
      }
      var rest = new KeyRange(Key.of(version), range.end());
      values = new ReadAheadCursor(snapshot.cursor(ColumnFamily.DEFAULT, rest));
      cursor = values;
      values.expect(expected);
      return values.seekToFirst() ? valueIfAt(values, version) : null;
    }
    if (!isPositioned) {
      return values.seek(version) ? valueIfAt(values, version) : null;
    }
    values.expect(expected);
    for (int steps = 0; steps < STEPS_MAX && values.next(); steps++) {
      if (Arrays.equals(values.key(), version)) {
        backoffLookups = 1;
        return values.value();
      }
    }
    lookupsLeft = backoffLookups;
    backoffLookups = Math.min(2 * backoffLookups, BACKOFF_LOOKUPS_MAX);
    return null;
  }

  private static byte @Nullable [] valueIfAt(ReadAheadCursor values, byte[] version) {
    return Arrays.equals(values.key(), version) ? values.value() : null;
  }

  @Override
  public void close() {
    if (cursor != null) {
      cursor.close();
    }
  }
}
