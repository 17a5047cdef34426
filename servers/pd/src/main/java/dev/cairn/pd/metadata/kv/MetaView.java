package dev.cairn.pd.metadata.kv;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Read access to PD's metadata. Thread-safe.
public interface MetaView {
  /// The value of `key`, or null.
  byte @Nullable [] get(Key key);

  /// Up to `limit` entries of the range, in key order.
  List<Entry> range(KeyRange range, int limit);

  /// A key and its value, which must not be modified.
  @SuppressWarnings("ArrayRecordComponent") // Never compared; created and read in one place.
  record Entry(Key key, byte[] value) {}
}
