package dev.cairn.store.region;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.replicated.Receipt;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes and expires the [Receipt]s of a store. New ones go to the current slot. A rotation clears
/// the other slot and makes it the current one, so expiry does not depend on the wall clock.
///
/// The receipts of a removed peer are left to expire, since they remain true.
public final class StoredReceipts {
  /// With a margin for a write that chose its slot just before a rotation.
  public static final Duration ROTATION_INTERVAL = Receipt.RETENTION.plusMinutes(1);

  private static final long BATCH_BYTES_MAX = 1L << 20;

  /// The data prefix and the slot.
  private static final int PREFIX_BYTES = 2;

  private StoredReceipts() {}

  public static void stage(List<Receipt> receipts, Reads engine, WriteBatch batch) {
    int slot = currentSlot(engine);
    receipts.forEach(receipt -> put(batch, slot, receipt.key(), receipt.value()));
  }

  /// The engine keys of one slot that belong to a Region with this range.
  public static KeyRange range(int slot, KeyRange region) {
    return DataKeys.encode(Receipt.inSlot(slot, region));
  }

  /// A range of client keys that contains the anchors of all receipts in a range of engine keys,
  /// such as that of a file.
  public static KeyRange anchorsIn(KeyRange stored) {
    var slots =
        IntStream.range(0, Receipt.SLOTS)
            .mapToObj(slot -> range(slot, KeyRange.ALL))
            .filter(stored::overlaps)
            .toList();
    if (slots.size() != 1) {
      return KeyRange.ALL;
    }
    var first = anchorOf(stored.start(), slots.getFirst());
    var last = anchorOf(stored.end(), slots.getFirst());
    return new KeyRange(first == null ? Key.EMPTY : first, last == null ? Key.EMPTY : last.next());
  }

  /// Null unless `bound` lies in the slot and has an anchor.
  private static @Nullable Key anchorOf(Key bound, KeyRange slot) {
    if (!slot.contains(bound) || bound.length() < PREFIX_BYTES) {
      return null;
    }
    byte[] encoded =
        MemComparable.withoutWhatFollows(
            Arrays.copyOfRange(bound.bytes(), PREFIX_BYTES, bound.length()));
    return MemComparable.isEncoded(encoded) ? Key.of(MemComparable.decode(encoded)) : null;
  }

  /// Adds the receipts of a snapshot file, whose slots are those of another store.
  public static void install(Engine engine, Path file) {
    int slot = currentSlot(engine);
    try (var reader = engine.sstReader(file);
        var batch = engine.batch()) {
      while (reader.next()) {
        byte[] key = reader.key();
        put(batch, slot, Key.of(Arrays.copyOfRange(key, PREFIX_BYTES, key.length)), reader.value());
        if (batch.sizeBytes() >= BATCH_BYTES_MAX) {
          engine.write(batch);
          batch.clear();
        }
      }
      engine.write(batch);
    }
  }

  /// Call it after each [#ROTATION_INTERVAL] of running. Writes nothing if there are no receipts.
  public static void rotate(Engine engine) {
    if (isEmpty(engine)) {
      return;
    }
    int next = (currentSlot(engine) + 1) % Receipt.SLOTS;
    try (var batch = engine.batch()) {
      batch.deleteRange(ColumnFamily.RAFT, range(next, KeyRange.ALL));
      batch.put(ColumnFamily.RAFT, LocalKeys.RECEIPT_SLOT, new byte[] {(byte) next});
      engine.write(batch);
    }
  }

  private static boolean isEmpty(Reads engine) {
    try (var cursor = engine.cursor(ColumnFamily.RAFT, DataKeys.encode(KeyRange.ALL))) {
      return !cursor.seekToFirst();
    } catch (CorruptDataException _) {
      return false;
    }
  }

  private static int currentSlot(Reads engine) {
    byte[] slot = engine.get(ColumnFamily.RAFT, LocalKeys.RECEIPT_SLOT);
    return slot == null ? 0 : slot[0];
  }

  private static void put(WriteBatch batch, int slot, Key key, byte[] value) {
    batch.put(ColumnFamily.RAFT, DataKeys.encode(Receipt.inSlot(slot, key).bytes()), value);
  }
}
