package dev.cairn.pd.schedule.hot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HotRegionCacheTest {
  private final ManualClock clock = new ManualClock();
  private final HotRegionCache hot = new HotRegionCache(clock);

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
  void aRegionIsHotAfterSeveralPeriodsOfHighTraffic() {
    for (int second = 0; second <= 30; second += 5) {
      assertThat(hot.hotRates(3)).as("after %d s", second).isEmpty();
      report(7, 50_000);
      clock.advance(Duration.ofSeconds(5));
    }
    assertThat(hot.hotRates(3)).containsOnlyKeys(7L);
    assertThat(hot.hotRates(3).get(7L)).isEqualTo(new FlowRates(10_000, 100, 0, 0));
    clock.advance(Duration.ofSeconds(5));
    report(7, 0);
    for (int i = 0; i < 4; i++) {
      clock.advance(Duration.ofMinutes(1));
      report(7, 0);
    }
    assertThat(hot.hotRates(1)).as("after rest").doesNotContainKey(7L);
  }

  /// Otherwise freshly loaded Regions would keep moving while they are read.
  @Test
  void aRegionThatIsNoLongerWrittenIsNotWriteHot() {
    for (int i = 0; i < 5; i++) {
      report(7, 100_000_000, 1_000_000);
      clock.advance(Duration.ofSeconds(10));
    }
    assertThat(hot.hotRates(3))
        .containsEntry(7L, new FlowRates(10_000_000, 100_000, 100_000, 1_000));
    report(7, 100_000_000, 1_000_000);
    clock.advance(Duration.ofSeconds(10));
    report(7, 0, 1_000_000);
    assertThat(hot.hotRates(3).get(7L)).isEqualTo(new FlowRates(0, 0, 100_000, 1_000));
  }

  @Test
  void onlyTheHottestRegionsAreReturned() {
    for (int i = 0; i < 5; i++) {
      for (long id = 1; id <= 100; id++) {
        report(id, 100_000 + id * 1000);
      }
      clock.advance(Duration.ofSeconds(10));
    }
    assertThat(hot.hotRates(3)).hasSize(60).containsKey(100L).doesNotContainKey(40L);
  }

  @Test
  void aRegionWithoutHeartbeatsExpires() {
    for (int i = 0; i < 5; i++) {
      report(7, 1_000_000);
      clock.advance(Duration.ofSeconds(10));
    }
    assertThat(hot.hotRates(3)).hasSize(1);
    clock.advance(Duration.ofMinutes(6));
    assertThat(hot.hotRates(3)).isEmpty();
  }
}
