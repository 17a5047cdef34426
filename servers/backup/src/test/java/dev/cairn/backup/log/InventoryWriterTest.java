package dev.cairn.backup.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InventoryWriterTest {
  private static FlushManifest flush(long ts) {
    return new FlushManifest(1, 7, ts, ts, List.of(), List.of(), List.of(), "", 0);
  }

  @Test
  void aFullInventoryIsContinuedByAnotherFromItsLastFlush() {
    var storage = new MemoryStorage();
    var writer = new InventoryWriter(storage, 1, 7);
    writer.open(10);
    for (int i = 0; i < InventoryWriter.EVENTS_MAX; i++) {
      writer.add(new DestroyedRange(KeyRange.ALL, 100 + i));
    }
    writer.add(flush(1000));
    writer.add(flush(2000));

    assertThat(storage.list(LogInventory.DIRECTORY))
        .map(name -> JsonFile.read(storage, name, LogInventory.class))
        .map(one -> one.sinceTs() + "-" + one.flushTs() + ": " + one.destroyed().size())
        .containsExactly("10-1000: " + InventoryWriter.EVENTS_MAX, "1000-2000: 0");
  }
}
