package dev.cairn.dashboard.history;

import static dev.cairn.dashboard.history.RecordedCluster.range;
import static dev.cairn.dashboard.history.RecordedCluster.region;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Region;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class HeatMapTest {
  private final RecordedCluster cluster = new RecordedCluster();
  private final Region left = region(20, range("", "m"), 2);
  private final Region right = region(10, range("m", ""), 2);

  /// The write rates over time of the row that starts at `start`.
  private static List<Long> rates(HeatMap map, String start) {
    int row = map.keys().indexOf(Key.of(start));
    return map.columns().stream()
        .filter(column -> !column.isEmpty())
        .map(column -> Math.round(column.get(row).writeBytes()))
        .toList();
  }

  /// The bytes in all columns of a map with ten-second columns.
  private static double bytes(HeatMap map) {
    return 10 * map.columns().stream().flatMap(List::stream).mapToDouble(Flow::writeBytes).sum();
  }

  @Test
  void aHeartbeatsTrafficIsSpreadOverItsInterval() {
    cluster.write(right, 0);
    cluster.run(80);
    cluster.write(right, 60_000);
    cluster.run(24);
    var map = cluster.heatMap(5);
    assertThat(map.keys()).containsExactly(Key.EMPTY, Key.of("m"), Key.EMPTY);
    assertThat(map.times()).hasSize(map.columns().size() + 1);
    assertThat(map.columns().getFirst()).as("before PD started").isEmpty();
    assertThat(rates(map, "m"))
        .containsExactly(0L, 0L, 1000L, 1000L, 1000L, 1000L, 1000L, 1000L, 0L, 0L);
    assertThat(rates(map, "")).containsOnly(0L);
  }

  @Test
  void aBusyRegionAppearsWithinFifteenSecondsAndIsCountedOnce() {
    cluster.write(right, 0);
    cluster.reportBusy(right.id(), 0);
    for (int second = 1; second <= 180; second++) {
      cluster.run(1);
      if (second % 3 == 0) {
        cluster.reportBusy(right.id(), 3_000);
      }
      if (second % 60 == 0) {
        cluster.write(right, 60_000);
      }
      if (second == 15) {
        assertThat(rates(cluster.heatMap(5), "m")).containsExactly(1000L);
      }
    }
    cluster.run(4);
    assertThat(rates(cluster.heatMap(5), "m")).hasSize(18).containsOnly(1000L);
  }

  @Test
  void trafficBeforeASplitIsOneCellOverItsResults() {
    cluster.write(region(10, range("", ""), 1), 0);
    cluster.run(60);
    cluster.recorder.onSplit(List.of(left, right));
    cluster.driver.reportSplit(List.of(left, right));
    cluster.write(right, 60_000);
    cluster.run(60);
    cluster.write(left, 6_000);
    cluster.write(right, 0);
    cluster.run(4);
    assertThat(rates(cluster.heatMap(5), "")).startsWith(500L).endsWith(100L);
    assertThat(rates(cluster.heatMap(5), "m")).startsWith(500L).endsWith(0L);
    var joined = cluster.heatMap(5).joined();
    assertThat(joined).filteredOn(rows -> !rows.isEmpty()).hasSize(6);
    assertThat(joined).containsOnly(List.of(), List.of(new HeatMap.Rows(0, 1)));
    assertThat(joined.getLast()).isEmpty();
  }

  @Test
  void aStoresReportOfTrafficFromBeforeASplitDoesNotGoToOneOfItsResults() {
    cluster.write(region(10, range("", ""), 1), 0);
    cluster.reportBusy(10, 0);
    cluster.run(3);
    cluster.recorder.onSplit(List.of(left, right));
    cluster.driver.reportSplit(List.of(left, right));
    cluster.reportBusy(10, 3_000);
    cluster.run(20);

    assertThat(bytes(cluster.heatMap(5))).isPositive();
    assertThat(cluster.heatMap(5).keys()).containsOnly(Key.EMPTY);
  }

  @Test
  void trafficBeforeAMergeStaysInItsRange() {
    cluster.write(right, 0);
    cluster.write(left, 0);
    cluster.run(60);
    cluster.write(region(10, range("", ""), 3), 60_000);
    cluster.run(4);
    assertThat(rates(cluster.heatMap(5), "")).containsOnly(0L);
    assertThat(rates(cluster.heatMap(5), "m")).containsOnly(1000L);
  }

  @Test
  void aHotRegionAmong100000KeepsItsOwnRow() {
    var regions =
        IntStream.range(0, 100_000)
            .mapToObj(
                i -> region(100 + i, range("k%06d".formatted(i), "k%06d".formatted(i + 1)), 2))
            .toList();
    regions.forEach(region -> cluster.write(region, 0));
    cluster.run(60);
    for (int i = 0; i < regions.size(); i++) {
      // In an order unrelated to the keys, as heartbeats arrive.
      int index = (int) (i * 7919L % regions.size());
      cluster.write(regions.get(index), index == 54_321 ? 6_000 : 60);
      if (i % 10_000 == 0) {
        cluster.recorder.tick();
      }
    }
    cluster.run(4);
    for (int minutes : List.of(5, 60)) {
      var map = cluster.heatMap(minutes);
      assertThat(map.keys())
          .hasSizeLessThanOrEqualTo(257)
          .containsSequence(Key.of("k054321"), Key.of("k054322"));
    }
    assertThat(rates(cluster.heatMap(5), "k054321")).containsOnly(100L);
    assertThat(bytes(cluster.heatMap(5))).isCloseTo(99_999 * 60 + 6_000, withinPercentage(0.01));

    var map = cluster.heatMap(5);
    var column = map.columns().stream().filter(rows -> !rows.isEmpty()).findFirst().orElseThrow();
    var perRegion =
        IntStream.range(0, column.size())
            .mapToObj(row -> column.get(row).writeBytes() / map.regions().get(row));
    assertThat(perRegion.filter(rate -> rate > 2)).as("rows that look hot").hasSize(1);
  }

  @Test
  void regionsThatDifferOnlyAfterALongPrefixShareARow() {
    var prefix = "p".repeat(8_000);
    var inner = region(30, range(prefix + "a", prefix + "b"), 2);
    cluster.write(inner, 0);
    cluster.run(60);
    cluster.write(inner, 60_000);
    cluster.run(4);
    assertThat(rates(cluster.heatMap(5), "p".repeat(257))).containsOnly(1000L);
  }

  @Test
  void aNewPdLeaderContinuesTheColumnsWithoutCountingTrafficAgain() {
    cluster.write(right, 0);
    cluster.run(60);
    cluster.write(right, 60_000);
    cluster.run(4);
    cluster.failOver();
    cluster.write(right, 60_000);
    cluster.run(60);
    assertThat(bytes(cluster.heatMap(5))).isCloseTo(60_000, withinPercentage(0.1));
    assertThat(rates(cluster.heatMap(1440), "m"))
        .singleElement()
        .satisfies(rate -> assertThat(rate).isBetween(480L, 520L));
  }

  @Test
  void recordingContinuesAfterTheClockGoesBack() {
    cluster.write(right, 0);
    cluster.run(10);
    cluster.clock.shiftWallClock(Duration.ofSeconds(-3_601));
    cluster.run(61);
    cluster.write(right, 60_000);
    cluster.run(4);
    assertThat(rates(cluster.heatMap(5), "m")).containsOnly(1000L);
  }
}
