package dev.cairn.store.region;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.replicated.Receipt;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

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
    try (var cursor = engine.cursor(ColumnFamily.RAFT, DataKeys.encode(KeyRange.ALL))) {
      if (!cursor.seekToFirst()) {
        return;
      }
    }
    int next = (currentSlot(engine) + 1) % Receipt.SLOTS;
    try (var batch = engine.batch()) {
      batch.deleteRange(ColumnFamily.RAFT, range(next, KeyRange.ALL));
      batch.put(ColumnFamily.RAFT, LocalKeys.RECEIPT_SLOT, new byte[] {(byte) next});
      engine.write(batch);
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
