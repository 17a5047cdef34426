package dev.cairn.pd.hot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.meta.TestClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HotRegionsTest {
  private final TestClock clock = new TestClock();
  private final HotRegions hot = new HotRegions(clock);

  private void report(long id, long written) {
    report(id, written, 0);
  }

  private void report(long id, long written, long read) {
    var peer = new Peer(id, 1, Peer.Role.VOTER);
    var region = new Region(id, KeyRange.ALL, new Epoch(1, 1), List.of(peer));
    hot.report(
        new RegionInfo(
            region,
            peer,
            6,
            List.of(),
            List.of(),
            new RegionInfo.Traffic(written, read, written / 100, read / 100, 1, 1)));
  }

  @Test
  void aRegionIsHotOnceItWasUsedMuchForSeveralPeriods() {
    for (int second = 0; second <= 30; second += 5) {
      assertThat(hot.hot(3)).as("after %d s", second).isEmpty();
      report(7, 50_000);
      clock.pass(Duration.ofSeconds(5));
    }
    assertThat(hot.hot(3)).containsOnlyKeys(7L);
    assertThat(hot.hot(3).get(7L)).isEqualTo(new Rates(10_000, 100, 0, 0));
    clock.pass(Duration.ofSeconds(5));
    report(7, 0);
    for (int i = 0; i < 4; i++) {
      clock.pass(Duration.ofMinutes(1));
      report(7, 0);
    }
    assertThat(hot.hot(1)).as("after rest").doesNotContainKey(7L);
  }

  /// Otherwise freshly loaded Regions would keep moving while they are read.
  @Test
  void whatIsNoLongerWrittenIsNotHotForWriters() {
    for (int i = 0; i < 5; i++) {
      report(7, 100_000_000, 1_000_000);
      clock.pass(Duration.ofSeconds(10));
    }
    assertThat(hot.hot(3)).containsEntry(7L, new Rates(10_000_000, 100_000, 100_000, 1_000));
    report(7, 100_000_000, 1_000_000);
    clock.pass(Duration.ofSeconds(10));
    report(7, 0, 1_000_000);
    assertThat(hot.hot(3).get(7L)).isEqualTo(new Rates(0, 0, 100_000, 1_000));
  }

  @Test
  void ofManyOnlyTheHottestCount() {
    for (int i = 0; i < 5; i++) {
      for (long id = 1; id <= 100; id++) {
        report(id, 100_000 + id * 1000);
      }
      clock.pass(Duration.ofSeconds(10));
    }
    assertThat(hot.hot(3)).hasSize(60).containsKey(100L).doesNotContainKey(40L);
  }

  @Test
  void aRegionThatNobodyReportsIsForgotten() {
    for (int i = 0; i < 5; i++) {
      report(7, 1_000_000);
      clock.pass(Duration.ofSeconds(10));
    }
    assertThat(hot.hot(3)).hasSize(1);
    clock.pass(Duration.ofMinutes(6));
    assertThat(hot.hot(3)).isEmpty();
  }
}
