package dev.cairn.cli.ctl;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Computes split keys that divide a range evenly, treating keys as base-256 fractions, or as
/// decimal numbers if the bounds differ only in such a suffix.
final class SplitKeyGenerator {
  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
  private static final int EXTRA_BYTES = 4;

  private SplitKeyGenerator() {}

  /// The split keys in ascending order, without trailing zeros; empty unless `from` is before `to`.
  /// An empty `to` is unbounded.
  static List<ByteString> of(ByteString from, ByteString to, int parts) {
    var numbered = decimal(from, to, parts);
    if (!numbered.isEmpty()) {
      return numbered;
    }
    int width = Math.max(from.size(), to.size()) + EXTRA_BYTES;
    var start = number(from, width);
    var end = to.isEmpty() ? BigInteger.ONE.shiftLeft(Byte.SIZE * width) : number(to, width);
    var splitKeys = new ArrayList<ByteString>();
    for (int i = 1; i < parts && start.compareTo(end) < 0; i++) {
      var share = end.subtract(start).multiply(BigInteger.valueOf(i));
      splitKeys.add(key(start.add(share.divide(BigInteger.valueOf(parts))), width));
    }
    return splitKeys;
  }

  /// Empty unless the bounds end in numbers of equal length that are at least `parts` apart.
  private static List<ByteString> decimal(ByteString from, ByteString to, int parts) {
    int shared = Arrays.mismatch(from.toByteArray(), to.toByteArray());
    if (shared < 0 || from.size() != to.size()) {
      return List.of();
    }
    var low = from.substring(shared).toStringUtf8();
    var high = to.substring(shared).toStringUtf8();
    if (!(low + high).matches("[0-9]+")) {
      return List.of();
    }
    var start = new BigInteger(low);
    var distance = new BigInteger(high).subtract(start);
    var count = BigInteger.valueOf(parts);
    if (distance.compareTo(count) < 0) {
      return List.of();
    }
    return IntStream.range(1, parts)
        .mapToObj(i -> start.add(distance.multiply(BigInteger.valueOf(i)).divide(count)).toString())
        .map(number ->
            from.substring(0, shared)
                .concat(
                    ByteString.copyFromUtf8("0".repeat(low.length() - number.length()) + number)))
        .toList();
  }

  /// Like [#of], for unencoded keys: each split key is moved to a nearby decodable bound or comes
  /// with its guards ([RegionBounds]).
  static List<ByteString> forRawKeys(ByteString from, ByteString to, int parts) {
    var splitKeys = of(from, to, parts);
    var bounds = new ArrayList<Key>();
    for (int i = 0; i < splitKeys.size(); i++) {
      var splitKey = splitKeys.get(i);
      var previous = i == 0 ? from : splitKeys.get(i - 1);
      var next = i + 1 == splitKeys.size() ? to : splitKeys.get(i + 1);
      var low = of(previous, splitKey, RegionBounds.STEPS_PER_PART).getLast();
      var high = of(splitKey, next, RegionBounds.STEPS_PER_PART).getFirst();
      bounds.add(
          RegionBounds.near(
              Key.of(splitKey.toByteArray()),
              Key.of(low.toByteArray()),
              Key.of(high.toByteArray())));
    }
    return RegionBounds.withGuards(bounds, KeyRange.ALL).stream()
        .map(key -> ByteString.copyFrom(key.bytes()))
        .toList();
  }

  private static BigInteger number(ByteString key, int width) {
    return new BigInteger(1, key.toByteArray()).shiftLeft(Byte.SIZE * (width - key.size()));
  }

  private static ByteString key(BigInteger number, int width) {
    // A leading one bit preserves the leading zero bytes.
    byte[] bytes = number.setBit(Byte.SIZE * width).toByteArray();
    int end = bytes.length;
    while (end > 1 && bytes[end - 1] == 0) {
      end--;
    }
    return ByteString.copyFrom(bytes, 1, end - 1);
  }
}
