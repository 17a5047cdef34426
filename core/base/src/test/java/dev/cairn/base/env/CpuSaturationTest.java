package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CpuSaturationTest {
  @TempDir Path directory;
  private long ownTicks;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "busy cores, 185 0 10 105 0 0 0 0, 20, true",
    "busy with other programs, 185 0 10 105 0 0 0 0, 10, false",
    "idle time, 180 0 10 110 0 0 0 0, 50, false",
    "low priorities and waits for the disk, 180 5 10 100 5 0 0 0, 50, false",
    "no new ticks, 100 0 0 100 0 0 0 0, 0, false"
  })
  void onlyTheTimeSinceTheLastCallCounts(String reason, String ticks, long own, boolean expected)
      throws IOException {
    var stat = Files.writeString(directory.resolve("stat"), "cpu  100 0 0 100 0 0 0 0 0 0\n");
    var saturation = new CpuSaturation(stat, () -> ownTicks * 10_000_000);
    ownTicks = 100;
    assertThat(saturation.measure()).isFalse();
    Files.writeString(stat, "cpu  " + ticks + " 40 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n");
    ownTicks += own;
    assertThat(saturation.measure()).as(reason).isEqualTo(expected);
  }

  @Test
  void aMissingOrEmptyFileMeansNo() throws IOException {
    var stat = directory.resolve("stat");
    var saturation = new CpuSaturation(stat, () -> Long.MAX_VALUE);
    assertThat(saturation.measure()).isFalse();
    Files.createFile(stat);
    assertThat(saturation.measure()).isFalse();
  }
}
