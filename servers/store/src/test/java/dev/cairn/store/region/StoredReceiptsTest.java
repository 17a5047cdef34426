package dev.cairn.store.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.replicated.Receipt;
import dev.cairn.engine.rocks.RepairableEngine;
import dev.cairn.engine.rocks.RocksOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredReceiptsTest {
  private static final Key METADATA = Key.of(LocalKeys.PROBE);

  private static Key stored(int slot, String anchor, int id) {
    var key = Receipt.keyOf(Key.of(anchor), new byte[] {(byte) id});
    return Key.of(DataKeys.encode(Receipt.inSlot(slot, key).bytes()));
  }

  @Test
  void aFileWithinOneSlotAffectsOnlyTheKeysBetweenItsAnchors() {
    var end = stored(0, "m", 1).next();
    assertThat(StoredReceipts.anchorsIn(new KeyRange(stored(0, "c", 1), end)))
        .isEqualTo(new KeyRange(Key.of("c"), Key.of("m").next()));
    assertThat(StoredReceipts.anchorsIn(new KeyRange(METADATA, end)))
        .isEqualTo(new KeyRange(Key.EMPTY, Key.of("m").next()));
  }

  @Test
  void receiptsExpireWhileAFileOfThemIsCorrupt(@TempDir Path directory) throws IOException {
    Path file;
    try (var opened = open(directory);
        var batch = opened.engine().batch()) {
      batch.put(ColumnFamily.RAFT, stored(0, "a", 1).bytes(), new byte[100]);
      opened.engine().write(batch);
      opened.engine().flush();
      file = directory.resolve(opened.files().all().getFirst().name());
    }
    byte[] bytes = Files.readAllBytes(file);
    bytes[10] ^= 1;
    Files.write(file, bytes);

    try (var opened = open(directory)) {
      var engine = opened.engine();
      byte[] key = stored(0, "a", 1).bytes();
      assertThatThrownBy(() -> engine.get(ColumnFamily.RAFT, key))
          .isInstanceOf(CorruptDataException.class);
      StoredReceipts.rotate(engine);
      StoredReceipts.rotate(engine);
      assertThat(engine.get(ColumnFamily.RAFT, key)).isNull();
    }
  }

  private static RepairableEngine open(Path directory) {
    return RepairableEngine.open(
        SystemEnv.create().disk(), directory, RocksOptions.withoutWal(), (_, _) -> true);
  }

  /// Removing a file deletes its whole range, so a missed anchor would lose a receipt in use.
  @Test
  void everyReceiptBetweenAnyTwoBoundsHasItsAnchorInTheResult() {
    var anchors = List.of("", "a", "a\0", "abcdefgh", "abcdefghi", "z");
    var bounds = new ArrayList<>(List.of(METADATA, Key.of("z")));
    for (int slot = 0; slot < Receipt.SLOTS; slot++) {
      var whole = StoredReceipts.range(slot, KeyRange.ALL);
      bounds.addAll(List.of(whole.start(), whole.end()));
      for (var anchor : anchors) {
        bounds.addAll(List.of(stored(slot, anchor, 0), stored(slot, anchor, 255)));
      }
    }
    for (var first : bounds) {
      for (var last : bounds.stream().filter(bound -> first.compareTo(bound) <= 0).toList()) {
        var file = new KeyRange(first, last.next());
        var found = StoredReceipts.anchorsIn(file);
        for (var anchor : anchors) {
          if (file.contains(stored(0, anchor, 7)) || file.contains(stored(1, anchor, 7))) {
            assertThat(found.contains(Key.of(anchor))).as("%s in %s", anchor, file).isTrue();
          }
        }
      }
    }
  }
}
