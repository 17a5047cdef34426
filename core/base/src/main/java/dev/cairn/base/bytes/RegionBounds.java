package dev.cairn.base.bytes;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// Chooses Region bounds that transactional clients can decode.
///
/// Those clients decode both bounds of every Region they use as [MemComparable] and fail if they
/// cannot. Raw keys of API V1 are stored unencoded in the same key space. So a split key moves to
/// an encoded key nearby ([#near]). Between raw keys with a long common prefix there is none; then
/// the Region is also split at the encoded keys on both sides of those raw keys, the *guards*
/// ([#withGuards]). See `docs/internals/region-bounds.md`.
public final class RegionBounds {
  /// A split key may move by one part divided by this to become decodable.
  public static final int STEPS_PER_PART = 4;

  /// There is usually no greatest key below a given one: another 0xFF can always be appended. The
  /// lower guard ends in this many, more than the largest integer or UUID has.
  private static final int GUARD_PADDING_BYTES = 20;

  private RegionBounds() {}

  /// Whether transactional clients can use this bound. The empty key means unbounded.
  public static boolean isDecodable(Key bound) {
    return bound.isEmpty() || MemComparable.isEncoded(bound.bytes());
  }

  /// Whether transactional clients can use a Region with this range.
  public static boolean isDecodable(KeyRange range) {
    return isDecodable(range.start()) && isDecodable(range.end());
  }

  /// The user key of an encoded bound; any other bound as it is.
  public static Key decoded(Key bound) {
    return MemComparable.isEncoded(bound.bytes())
        ? Key.of(MemComparable.decode(bound.bytes()))
        : bound;
  }

  /// Whether ascending bounds still ascend when [#decoded], which they may not if only some are
  /// encoded.
  public static boolean decodeInOrder(List<Key> bounds) {
    var previous = Key.EMPTY;
    for (var bound : bounds) {
      if (!bound.isEmpty() && decoded(bound).compareTo(previous) <= 0) {
        return false;
      }
      previous = decoded(bound);
    }
    return true;
  }

  /// The smallest encoded key that is not before `key`.
  public static Key ceiling(Key key) {
    return Key.of(MemComparable.encode(MemComparable.firstKeyFrom(key.bytes())));
  }

  /// An encoded key after `low` and not after `high`, preferably the first from `key` on; `key`
  /// itself if there is none.
  public static Key near(Key key, Key low, Key high) {
    var above = ceiling(key);
    if (above.compareTo(high) <= 0) {
      return above;
    }
    var below = ceiling(low.next());
    return below.compareTo(high) <= 0 ? below : key;
  }

  /// The split keys and the guards of the undecodable ones, ascending and distinct, as far as they
  /// lie strictly inside `range`.
  public static List<Key> withGuards(Collection<Key> keys, KeyRange range) {
    var bounds = new TreeSet<>(keys);
    keys.forEach(key -> bounds.addAll(guards(key)));
    bounds.remove(range.start());
    return bounds.stream().filter(range::contains).toList();
  }

  /// The encoded keys just before and after an undecodable bound; none for a decodable one.
  public static List<Key> guards(Key bound) {
    if (isDecodable(bound)) {
      return List.of();
    }
    byte[] next = MemComparable.firstKeyFrom(bound.bytes());
    var upper = Key.of(MemComparable.encode(next));
    return next.length == 0
        ? List.of(upper)
        : List.of(Key.of(MemComparable.encode(justBefore(next))), upper);
  }

  private static byte[] justBefore(byte[] key) {
    int last = key.length - 1;
    if (key[last] == 0) {
      return Arrays.copyOf(key, last);
    }
    byte[] before = Arrays.copyOf(key, key.length + GUARD_PADDING_BYTES);
    before[last]--;
    Arrays.fill(before, key.length, before.length, (byte) 0xFF);
    return before;
  }
}
