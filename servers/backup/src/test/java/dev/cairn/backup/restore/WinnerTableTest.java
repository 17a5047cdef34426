package dev.cairn.backup.restore;

import static dev.cairn.backup.restore.BackupFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.Position;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.ForwardingEngine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class WinnerTableTest {
  private static final int KEYS = 40;

  private long mostBytesRead;

  @Test
  void deletionsOfManyLargeValuesDoNotLoadThemAllAtOnce() {
    try (var scratch =
        new ForwardingEngine(BackupFixture.scratch()) {
          @Override
          public byte[][] getAll(ColumnFamily family, List<byte[]> keys) {
            var rows = super.getAll(family, keys);
            long bytes =
                Arrays.stream(rows).filter(Objects::nonNull).mapToLong(row -> row.length).sum();
            mostBytesRead = Math.max(mostBytesRead, bytes);
            return rows;
          }
        }) {
      var table = new WinnerTable(scratch);
      for (int i = 0; i < KEYS; i++) {
        var put = new BackupRecord.Version(key("k" + i), 10, new byte[1 << 20], false);
        table.offer(put, new Position(1, 1, i));
      }
      for (int i = 0; i < KEYS; i++) {
        table.offer(BackupFixture.version("k" + i, 20, null), new Position(1, 2, i));
      }
      table.flush();

      var winners = new ArrayList<BackupRecord>();
      table.scan(KeyRange.ALL, winners::add);
      assertThat(winners).hasSize(KEYS).allMatch(winner -> WinnerTable.valueOf(winner) == null);
      assertThat(mostBytesRead).isBetween(1L << 20, 16L << 20);
    }
  }
}
