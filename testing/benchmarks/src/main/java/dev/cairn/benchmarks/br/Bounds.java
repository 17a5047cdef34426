package dev.cairn.benchmarks.br;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import java.util.Comparator;
import kvproto.kvrpcpb.KeyRange;

/// Operations on keys. An empty end key means that a range has no end.
final class Bounds {
  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  private Bounds() {}

  /// The memcomparable form of a bound.
  static ByteString encode(ByteString key) {
    return key.isEmpty() ? key : ByteString.copyFrom(MemComparable.encode(key.toByteArray()));
  }

  static ByteString decode(ByteString key) {
    return key.isEmpty() ? key : ByteString.copyFrom(MemComparable.decode(key.toByteArray()));
  }

  /// `prefix` followed by `count` bytes 0xff.
  static ByteString padded(ByteString prefix, int count) {
    return prefix.concat(ByteString.fromHex("ff".repeat(count)));
  }

  static boolean isBefore(ByteString key, ByteString end) {
    return end.isEmpty() || ORDER.compare(key, end) < 0;
  }

  static ByteString laterStart(ByteString first, ByteString second) {
    return ORDER.compare(first, second) > 0 ? first : second;
  }

  static ByteString earlierEnd(ByteString first, ByteString second) {
    return !first.isEmpty() && isBefore(first, second) ? first : second;
  }

  static KeyRange range(ByteString start, ByteString end) {
    return KeyRange.newBuilder().setStartKey(start).setEndKey(end).build();
  }

  /// Like the ranges of TiDB's tables, this one has the prefix in both bounds.
  static KeyRange table(ByteString prefix) {
    return range(prefix, padded(prefix, 1));
  }
}
