package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Records that a request was applied, so that a repeat of it is not. Replicas keep it for at least
/// [#RETENTION], among the data keys of the `raft` column family:
///
/// ```
/// data key = slot(1) key
/// key      = memcomparable(anchor) request-id
/// ```
///
/// The anchor is a key of the request. The receipt belongs to its Region, also after a split or a
/// merge. Each store chooses the slot on its own, and expires receipts by clearing a slot.
@SuppressWarnings("ArrayRecordComponent") // only copied into a log entry, never compared
public record Receipt(Key key, byte[] value) {
  public static final Duration RETENTION = Duration.ofMinutes(10);
  public static final int SLOTS = 2;

  public static Key keyOf(Key anchor, byte[] requestId) {
    byte[] encoded = MemComparable.encode(anchor.bytes());
    return Key.of(
        ByteBuffer.allocate(encoded.length + requestId.length).put(encoded).put(requestId).array());
  }

  /// The inverse of [#inSlot(int, Key)].
  public static Receipt ofData(byte[] dataKey, byte[] value) {
    return new Receipt(Key.of(Arrays.copyOfRange(dataKey, 1, dataKey.length)), value);
  }

  public Key anchor() {
    return Key.of(MemComparable.decode(MemComparable.withoutWhatFollows(key.bytes())));
  }

  public byte[] requestId() {
    return Arrays.copyOfRange(
        key.bytes(), MemComparable.withoutWhatFollows(key.bytes()).length, key.length());
  }

  /// The value of the receipt with this key, or null.
  public static byte @Nullable [] find(Reads data, Key key) {
    for (int slot = 0; slot < SLOTS; slot++) {
      byte[] value = data.get(ColumnFamily.RAFT, inSlot(slot, key).bytes());
      if (value != null) {
        return value;
      }
    }
    return null;
  }

  /// The data key of a receipt.
  public static Key inSlot(int slot, Key key) {
    return Key.of(ByteBuffer.allocate(1 + key.length()).put((byte) slot).put(key.bytes()).array());
  }

  /// The data keys of the receipts with these anchors.
  public static KeyRange inSlot(int slot, KeyRange anchors) {
    return new KeyRange(
        inSlot(slot, keyOf(anchors.start(), new byte[0])),
        anchors.end().isEmpty()
            ? inSlot(slot + 1, Key.EMPTY)
            : inSlot(slot, keyOf(anchors.end(), new byte[0])));
  }
}
