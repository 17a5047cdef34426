package dev.cairn.backup.cluster;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.client.routing.PrefixRange;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.record.StoredKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/// Maps the keys of a backup to the keys that a restore writes.
///
/// The prefix goes in front of the client's key. In API V2 it goes after the *head*: the mode byte
/// and the keyspace id, or the mode byte alone for the modes that have no keyspace.
///
/// @param prefix empty to keep the keys
/// @param onlyPrefix what the restored keys begin with in the backup; empty for all keys
/// @param extent the ranges that were backed up
record RestoreKeys(RawFormat format, Key prefix, Key onlyPrefix, List<KeyRange> extent) {
  static final int KEYSPACE_HEAD_BYTES = 4;
  private static final int GROUP_BYTES = 8;

  /// The stored key in the target.
  Key map(Key stored, boolean isRaw) {
    if (prefix.isEmpty()) {
      return stored;
    }
    if (!isEncoded(isRaw)) {
      return Key.of(insert(prefix, stored.bytes(), 0));
    }
    return StoredKeys.of(insert(prefix, StoredKeys.clientKey(stored), headLength(stored)));
  }

  /// Whether a stored key of the backup has the `onlyPrefix`.
  boolean isSelected(Key stored, boolean isRaw) {
    byte[] key = isEncoded(isRaw) ? StoredKeys.clientKey(stored) : stored.bytes();
    int from = headLength(stored);
    int to = from + onlyPrefix.length();
    return to <= key.length && Arrays.equals(key, from, to, onlyPrefix.bytes(), 0, to - from);
  }

  /// The length of a stored key as its client sees it.
  int clientLength(Key stored, boolean isRaw) {
    return isEncoded(isRaw) ? StoredKeys.clientKey(stored).length : stored.length();
  }

  private boolean isEncoded(boolean isRaw) {
    return !isRaw || format == RawFormat.V2;
  }

  /// The bytes that stay in front of the prefix. Encoding leaves them unchanged.
  Key head(Key stored) {
    return format == RawFormat.V2
        ? Key.of(Arrays.copyOf(stored.bytes(), headLength(stored)))
        : Key.EMPTY;
  }

  private int headLength(Key stored) {
    if (format != RawFormat.V2) {
      return 0;
    }
    byte mode = stored.bytes()[0];
    return mode == 'r' || mode == 'x' ? KEYSPACE_HEAD_BYTES : 1;
  }

  private static byte[] insert(Key prefix, byte[] key, int at) {
    return ByteBuffer.allocate(key.length + prefix.length())
        .put(key, 0, at)
        .put(prefix.bytes())
        .put(key, at, key.length - at)
        .array();
  }

  /// Disjoint ranges that hold every key that can be written for a backup with these heads.
  List<KeyRange> targetRanges(Collection<Key> heads) {
    var common = Key.of(insert(prefix, onlyPrefix.bytes(), 0));
    if (common.isEmpty()) {
      return extent;
    }
    var raw = new KeyRange(common, end(common.bytes(), common.length()));
    return switch (format) {
      case V1TTL -> List.of(raw);
      case V1 -> {
        var encoded = encodedRange(common.bytes());
        yield raw.contains(encoded) ? List.of(raw) : List.of(raw, encoded);
      }
      case V2 ->
          heads.stream()
              .map(head -> encodedRange(insert(common, head.bytes(), head.length())))
              .toList();
    };
  }

  /// The encodings of all keys that begin with `start`.
  private static KeyRange encodedRange(byte[] start) {
    byte[] encoded = MemComparable.encode(start);
    // They share the bytes of `start` and the marker after each full group.
    return new KeyRange(Key.of(encoded), end(encoded, start.length + start.length / GROUP_BYTES));
  }

  private static Key end(byte[] key, int prefixLength) {
    return Key.of(PrefixRange.end(ByteString.copyFrom(key, 0, prefixLength)).toByteArray());
  }
}
