package dev.cairn.store.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.store.region.DataKeys;
import org.junit.jupiter.api.Test;

final class RegionMeasurerTest {
  @Test
  void aRegionIsReadAgainOnlyAfterItsSizeOnDiskHasChanged() {
    try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
        var batch = engine.batch()) {
      var measurer = new RegionMeasurer();
      var first = measurer.measure(engine, KeyRange.ALL, 0);
      assertThat(measurer.measure(engine, KeyRange.ALL, 0)).isSameAs(first);

      batch.put(ColumnFamily.DEFAULT, DataKeys.encode(new byte[1]), new byte[100]);
      engine.write(batch);
      assertThat(measurer.measure(engine, KeyRange.ALL, 0).size().keys()).isOne();
    }
  }
}
