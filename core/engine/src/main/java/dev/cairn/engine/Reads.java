package dev.cairn.engine;

import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Read operations on the current state of an engine or on a [Snapshot].
public interface Reads {
  /// The value of `key`, or null if absent. A value may be empty.
  byte @Nullable [] get(ColumnFamily family, byte[] key);

  /// The values of `keys`, in their order; an element is null where there is no value.
  default byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
    var values = new byte[keys.size()] @Nullable [];
    for (int i = 0; i < values.length; i++) {
      values[i] = get(family, keys.get(i));
    }
    return values;
  }

  /// A cursor over the pairs of the range, not yet positioned. It sees the state as of this call.
  /// Must be closed.
  Cursor cursor(ColumnFamily family, KeyRange range);

  /// The same for a search among small records that keeps at most one for each key of a request.
  /// What it passes over does not count towards the request's memory.
  default Cursor searchCursor(ColumnFamily family, KeyRange range) {
    return cursor(family, range);
  }
}
