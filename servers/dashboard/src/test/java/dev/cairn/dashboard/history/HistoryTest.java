package dev.cairn.dashboard.history;

import static dev.cairn.dashboard.history.RecordedCluster.totals;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class HistoryTest {
  private static final long START = 1_700_000_000_000L;
  private static final int REGIONS = 100_000;

  private final History history = new History();
  private final HistoryCopier leader = new HistoryCopier(history, 1);
  private final History copy = new History();
  private final HistoryCopier follower = new HistoryCopier(copy, 2);

  private static Event event(long time, String text) {
    return new Event(time, 1, Event.Kind.STORE_STATE, Event.Severity.INFO, 1, "", text, 0);
  }

  private static Key longKey(int index) {
    return Key.of(Arrays.copyOf(Key.of(Integer.toString(REGIONS + index)).bytes(), 8 << 10));
  }

  @Test
  @Tag("full")
  void aFullDayOf100000RegionsWithLongKeysTakesUnder64MibAndIsCopiedWhole() {
    var grid =
        KeyGrid.at(
            IntStream.range(1, HeatColumn.CELLS_MAX)
                .mapToObj(i -> HeatColumn.cut(longKey(i * REGIONS / HeatColumn.CELLS_MAX)))
                .toList());
    var heat = new HeatRecorder(history, () -> grid, START);
    var series = new SeriesRecorder(history);
    long now = START;
    long peak = 0;
    int region = 0;
    // Enough Regions report in each minute to fill every column, and all do in the day.
    while (now - START < Duration.ofHours(25).toMillis()) {
      now += 60_000;
      for (int i = 0; i < 250; i++) {
        region = (region + 7919) % REGIONS;
        var range = new KeyRange(longKey(region), longKey(region + 1));
        heat.record(range, Flow.of(60, 60, 1, 1), new TimeSpan(now - 60_000, now));
      }
      for (int i = 0; i < 5; i++) {
        history.put(HistoryTable.EVENTS, event(now - i, "é".repeat(10_000)));
        history.put(HistoryTable.LEADER_MOVES, event(now - i, "é".repeat(10_000)));
        history.put(
            HistoryTable.RECOVERIES,
            new Recovery(now, i, 1, 2, Recovery.Cause.EVICTION, Recovery.State.RECOVERED, now));
      }
      series.record(1, totals(now - START, now - START, 3), now);
      series.publish(now);
      heat.publish(now);
      history.expire(now);
      peak = Math.max(peak, history.heapBytes() + heat.heapBytes());
    }
    assertThat(peak + HistoryRecorder.TRACKING_BYTES_MAX).isBetween(40L << 20, 64L << 20);

    int pages = 1;
    while (follower.apply(leader.pageAfter(follower.cursor()))) {
      pages++;
    }
    assertThat(pages).isGreaterThan(100);
    assertThat(copy.heapBytes()).isEqualTo(history.heapBytes());
    var day = Duration.ofHours(24);
    assertThat(Series.of(copy, now, day)).isEqualTo(Series.of(history, now, day));
    assertThat(EventList.of(copy, now, day)).isEqualTo(EventList.of(history, now, day));
    var driver = new RecordedCluster().driver;
    var map = HeatMap.of(copy, driver, now, day);
    assertThat(map.columns()).hasSize(240).allSatisfy(column -> assertThat(column).hasSize(256));
    assertThat(map).isEqualTo(HeatMap.of(history, driver, now, day));

    history.expire(now + Duration.ofHours(25).toMillis());
    assertThat(history.heapBytes()).isZero();
  }

  @Test
  void aFollowerReceivesOnlyWhatChanged() {
    history.put(HistoryTable.EVENTS, event(1, "first"));
    history.put(HistoryTable.EVENTS, event(2, "second"));
    follower.apply(leader.pageAfter(follower.cursor()));
    history.put(HistoryTable.EVENTS, event(1, "changed"));
    var page = leader.pageAfter(follower.cursor());
    assertThat(HistoryPage.decode(page).changes()).hasSize(1);
    follower.apply(page);
    assertThat(copy.between(HistoryTable.EVENTS, Event.class, 0, 9))
        .containsExactly(event(1, "changed"), event(2, "second"));
  }

  @Test
  void anotherLeaderIsCopiedFromItsBeginningAndErasesNothing() {
    history.put(HistoryTable.EVENTS, event(1, "old leader"));
    follower.apply(leader.pageAfter(follower.cursor()));
    var other = new History();
    other.put(HistoryTable.EVENTS, event(2, "new leader"));
    follower.apply(new HistoryCopier(other, 3).pageAfter(follower.cursor()));
    assertThat(copy.between(HistoryTable.EVENTS, Event.class, 0, 9))
        .containsExactly(event(1, "old leader"), event(2, "new leader"));
  }

  @Test
  void aTruncatedPageOrAnUnknownFormatIsRefused() {
    history.put(HistoryTable.EVENTS, event(1, "first"));
    var page = leader.pageAfter(follower.cursor());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> follower.apply(Arrays.copyOf(page, page.length - 1)))
        .withMessageContaining("truncated");
    page[0] = 9;
    assertThatIllegalArgumentException()
        .isThrownBy(() -> follower.apply(page))
        .withMessageContaining("unknown format 9");
    assertThat(copy.heapBytes()).isZero();
  }
}
