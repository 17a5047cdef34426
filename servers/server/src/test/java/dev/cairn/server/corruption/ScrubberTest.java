package dev.cairn.server.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Settings;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.DataFile;
import dev.cairn.store.config.DiskSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ScrubberTest {
  private static final List<DataFile> FILES =
      Stream.of("1.sst", "2.sst", "3.sst")
          .map(name -> new DataFile(name, ColumnFamily.DEFAULT, 0, KeyRange.ALL, 500))
          .toList();

  private final List<String> verified = new ArrayList<>();
  private final ManualClock clock = new ManualClock(0, 0);
  private long seconds;

  private void run(long bytesPerSecond) {
    var disk =
        ConfigRecords.with(
            DiskSettings.DEFAULT, "scrub-interval=1m,scrub-bytes-per-sec=" + bytesPerSecond);
    var scrubber =
        new Scrubber(
            () -> FILES,
            name -> verified.add(seconds + ":" + name),
            Settings.defaultsWith(disk),
            clock);
    for (; seconds < 100; seconds++) {
      scrubber.step();
      clock.advanceMonotonic(Duration.ofSeconds(1));
    }
  }

  @Test
  void passesKeepTheRateAndTheInterval() {
    run(100);
    assertThat(verified)
        .containsExactly("10:1.sst", "15:2.sst", "20:3.sst", "70:1.sst", "75:2.sst", "80:3.sst");
  }

  @Test
  void aRateOfZeroTurnsItOff() {
    run(0);
    assertThat(verified).isEmpty();
  }
}
