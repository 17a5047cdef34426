package dev.cairn.server.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ScanSpeedTest {
  @ParameterizedTest
  @CsvSource({"1, 1000, 1", "2, 1500, 1", "2, 500, 17", "32, 30000, 16", "32, 4000, 32"})
  void scansAreFasterWithMoreCoresAndLessLoad(int cores, long cpuMillis, int batches) {
    var clock = new ManualClock();
    var cpu = new AtomicLong();
    var speed = new ScanSpeed(clock, cores, cpu::get);
    clock.advance(Duration.ofSeconds(1));
    cpu.set(Duration.ofMillis(cpuMillis).toNanos());

    assertThat(speed.batchesPerPause()).isEqualTo(batches);
  }
}
