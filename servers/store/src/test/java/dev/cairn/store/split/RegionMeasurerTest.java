package dev.cairn.store.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.RegionMeasurement;
import dev.cairn.store.region.RegionSize;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RegionMeasurerTest {
  @Test
  void aRegionIsReadAgainOnlyAfterItsSizeOnDiskHasChanged() {
    try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
        var batch = engine.batch()) {
      var measurer = new RegionMeasurer(1);
      var first = measurer.measure(engine, KeyRange.ALL, 0);
      assertThat(measurer.measure(engine, KeyRange.ALL, 0)).isSameAs(first);

      batch.put(ColumnFamily.DEFAULT, DataKeys.encode(new byte[1]), new byte[100]);
      engine.write(batch);
      assertThat(measurer.measure(engine, KeyRange.ALL, 0).size().keys()).isOne();
    }
  }

  @Test
  void aRestartUsesTheSavedMeasurementWhileItFits() {
    try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL)) {
      putPairs(engine, 0, 64);
      var saved = new RegionMeasurer(1).measure(engine, KeyRange.ALL, 1 << 20);
      assertThat(saved.buckets()).isNotEmpty();

      putPairs(engine, 64, 65);
      assertThat(new RegionMeasurer(1).measure(engine, KeyRange.ALL, 1 << 20)).isEqualTo(saved);
      var restarted = new RegionMeasurer(1);
      restarted.onChange();
      assertThat(restarted.measure(engine, KeyRange.ALL, 1 << 20).size().keys()).isEqualTo(65);

      assertThat(new RegionMeasurer(1).measure(engine, KeyRange.ALL, 0).buckets()).isEmpty();
      putPairs(engine, 65, 70);
      assertThat(new RegionMeasurer(1).measure(engine, KeyRange.ALL, 0).size().keys())
          .isEqualTo(70);
    }
  }

  /// Only a Region of 1 MiB saves one, so the release's data directories have none.
  @Test
  void aMeasurementOfRelease05IsRead() {
    var recorded =
        "01000000000000000100000000000000020000000000000003"
            + "000000000000000400000000000000050000000161000000017a000000016d";
    try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
        var batch = engine.batch()) {
      batch.put(
          ColumnFamily.RAFT,
          HexFormat.of().parseHex("0103000000000000000904"),
          HexFormat.of().parseHex(recorded));
      engine.write(batch);
      assertThat(RegionMeasurement.load(engine, 9))
          .isEqualTo(
              new RegionMeasurement(
                  new KeyRange(Key.of("a"), Key.of("z")),
                  1,
                  2,
                  new RegionSize(3, 4, 5),
                  List.of(Key.of("m"))));
    }
  }

  private static void putPairs(MemoryEngine engine, int from, int to) {
    try (var batch = engine.batch()) {
      for (int i = from; i < to; i++) {
        batch.put(ColumnFamily.DEFAULT, DataKeys.encode(new byte[] {(byte) i}), new byte[64 << 10]);
      }
      engine.write(batch);
    }
  }
}
