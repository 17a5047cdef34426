package dev.cairn.mvcc.read;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads the values in the `default` column family for a forward scan. They are in the same order
/// as the write records, so a cursor step usually replaces a lookup. Not thread-safe.
final class LongValueReader implements AutoCloseable {
  /// The number of other values to step over before seeking.
  private static final int SEEK_BOUND = 4;

  /// After a longer value the next one is looked up, since steps would load its old versions.
  private static final int STEPPED_BYTES_MAX = 4_096;

  private final Snapshot snapshot;
  private final KeyRange range;
  private @Nullable Cursor cursor;

  /// False at first, because a cursor costs more than one lookup.
  private boolean usesCursor;

  LongValueReader(Snapshot snapshot, KeyRange range) {
    this.snapshot = snapshot;
    this.range = range;
  }

  /// The value written at `startTs`. Keys must ascend.
  byte[] read(Key key, long startTs) {
    byte[] value = usesCursor ? moveTo(StoredKeys.version(key, startTs)) : null;
    if (value == null) {
      value = MvccReader.loadValue(snapshot, key, startTs);
    }
    usesCursor = value.length <= STEPPED_BYTES_MAX;
    return value;
  }

  private byte @Nullable [] moveTo(byte[] version) {
    var values = cursor;
    if (values == null) {
      values = snapshot.cursor(ColumnFamily.DEFAULT, range);
      cursor = values;
    }
    for (int steps = 0; steps < SEEK_BOUND && values.valid() && values.next(); steps++) {
      if (Arrays.equals(values.key(), version)) {
        return values.value();
      }
    }
    return values.seek(version) && Arrays.equals(values.key(), version) ? values.value() : null;
  }

  @Override
  public void close() {
    if (cursor != null) {
      cursor.close();
    }
  }
}
