package dev.cairn.functions.run;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.replicated.RawFormat;
import java.util.function.BooleanSupplier;

/// Converts between the keys of requests and stored keys. In API V2, the former begin with their
/// keyspace, and the latter are their memcomparable form.
///
/// @param keyBytesMax the longest key that can be written
/// @param allowsLevel4 whether every store reads the receipts of that format level
public record KeyFormat(
    RawFormat format, int keyBytesMax, HiddenPairs hidden, BooleanSupplier allowsLevel4) {
  private static final int KEYSPACE_BYTES = 4;

  int prefixBytes() {
    return format == RawFormat.V2 ? KEYSPACE_BYTES : 0;
  }

  Key toStored(Key key) {
    return format == RawFormat.V2 && !key.isEmpty()
        ? Key.of(MemComparable.encode(key.bytes()))
        : key;
  }

  KeyRange toStored(KeyRange range) {
    return new KeyRange(toStored(range.start()), toStored(range.end()));
  }

  /// Also for a Region's bound, which need not be a valid encoding.
  Key fromStored(Key stored) {
    return format == RawFormat.V2 && !stored.isEmpty()
        ? Key.of(MemComparable.firstKeyFrom(stored.bytes()))
        : stored;
  }
}
