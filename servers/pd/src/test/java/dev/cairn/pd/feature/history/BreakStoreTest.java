package dev.cairn.pd.feature.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.history.BreakGateway.Stage;
import dev.cairn.base.history.HistoryBreak;
import dev.cairn.base.history.HistoryBreak.Cause;
import dev.cairn.base.history.HistoryBreak.Ending;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BreakStoreTest {
  private static final HistoryBreak DELETION =
      HistoryBreak.open(1, Cause.RANGE_DELETION, range("a", "b"), 0);

  private final ManualClock clock = new ManualClock();
  private final MapMetaStore meta = new MapMetaStore();
  private long now = 100;
  private BreakStore breaks = newLeader();

  private BreakStore newLeader() {
    return new BreakStore(meta, clock, () -> ++now);
  }

  private static KeyRange range(String start, String end) {
    return new KeyRange(Key.of(start), Key.of(end));
  }

  private void advanceSeconds(long seconds) {
    for (int i = 0; i < seconds; i++) {
      clock.advance(Duration.ofSeconds(1));
      breaks.tick(0, Timestamps.MAX);
    }
  }

  @Test
  void aBreakSurvivesLeadersAndEndsAfterEveryEarlierTimestamp() {
    breaks.report(DELETION, Stage.OPEN);
    breaks = newLeader();
    now = 200;
    assertThat(breaks.after(now)).containsExactly(DELETION);

    breaks.report(DELETION.withLoggedBy(7), Stage.ENDED);
    breaks = newLeader();

    assertThat(breaks.after(200))
        .containsExactly(DELETION.withLoggedBy(7).endedAt(201, Ending.REPORTED));
    assertThat(breaks.after(201)).isEmpty();
  }

  @Test
  void aDelayedOrRepeatedReportChangesNothing() {
    var refused = HistoryBreak.open(3, Cause.IMPORT, range("c", "d"), 50);
    breaks.report(DELETION, Stage.ENDED);
    breaks.report(refused, Stage.OPEN);
    breaks.report(refused, Stage.CANCELLED);

    for (var stage : Stage.values()) {
      breaks.report(DELETION, stage);
    }
    breaks.report(refused, Stage.OPEN);

    assertThat(newLeader().after(0)).containsExactly(DELETION.endedAt(101, Ending.REPORTED));
  }

  @Test
  void anAbandonedBreakEndsAndItsStoreCanStillExtendIt() {
    breaks.report(DELETION, Stage.OPEN);
    advanceSeconds(BreakStore.LEASE.toSeconds());
    breaks.report(DELETION, Stage.OPEN);
    advanceSeconds(BreakStore.LEASE.toSeconds());
    assertThat(breaks.after(0)).containsExactly(DELETION);

    advanceSeconds(2);
    assertThat(breaks.after(0)).containsExactly(DELETION.endedAt(101, Ending.TIMED_OUT));

    breaks.report(DELETION, Stage.OPEN);
    assertThat(breaks.after(0)).containsExactly(DELETION);
    breaks.report(DELETION, Stage.ENDED);
    assertThat(breaks.after(0)).containsExactly(DELETION.endedAt(102, Ending.REPORTED));
  }

  @Test
  void anUnsafeRecoveryIsOpenUntilItFinishesHoweverLongThatTakes() {
    breaks.beginUnsafeRecovery(List.of(range("a", "m")));
    breaks = newLeader();
    breaks.beginUnsafeRecovery(List.of(range("a", "m"), range("x", "")));
    advanceSeconds(3 * BreakStore.LEASE.toSeconds());
    assertThat(breaks.after(now))
        .allMatch(one -> one.isOpen() && one.isMissedFrom(now))
        .map(HistoryBreak::range)
        .containsExactlyInAnyOrder(range("a", "m"), range("x", ""));

    breaks.endUnsafeRecovery();
    assertThat(breaks.after(now)).isEmpty();

    breaks.beginUnsafeRecovery(
        IntStream.range(100, 200).mapToObj(i -> range("k" + i, "k" + i + "z")).toList());
    assertThat(breaks.after(now)).map(HistoryBreak::range).containsExactly(range("k100", "k199z"));
  }

  @Test
  void aCollectedBreakStillStopsAReaderFromBeforeIt() {
    breaks.report(DELETION, Stage.ENDED);
    now = 200;
    breaks.startHistory(Cause.CUT_OVER, KeyRange.ALL);

    breaks.tick(100, Timestamps.MAX);
    assertThat(breaks.after(0))
        .map(HistoryBreak::cause)
        .containsExactly(Cause.CUT_OVER, Cause.RANGE_DELETION);

    breaks.tick(150, Timestamps.MAX);
    assertThat(newLeader().after(100))
        .map(HistoryBreak::cause)
        .containsExactly(Cause.CUT_OVER, Cause.COLLECTED);
    assertThat(breaks.after(101)).hasSize(1);

    breaks.tick(300, Timestamps.MAX);
    assertThat(newLeader().after(0))
        .singleElement()
        .matches(one -> one.isMissedFrom(now - 1) && !one.isMissedFrom(now));
  }

  @Test
  void aLongRecordIsMergedWithoutLosingABreakOrTouchingOtherKeys() {
    var random = new Random(1);
    var all = new ArrayList<HistoryBreak>();
    var awaited = HistoryBreak.open(2, Cause.RANGE_DESTRUCTION, range("t1", "t2"), 0);
    breaks.report(awaited, Stage.ENDED);
    breaks.report(
        HistoryBreak.open(4, Cause.RANGE_DESTRUCTION, range("t10", "t11"), 0), Stage.ENDED);
    for (int i = 0; i < 3 * BreakMerger.EXACT_MAX; i++) {
      var key = (random.nextBoolean() ? "load/" : "other/") + random.nextInt(100_000);
      var one = HistoryBreak.open(2L * i + 1, Cause.IMPORT, range(key, key + "z"), now - 50);
      breaks.report(one, Stage.ENDED);
      all.add(one.endedAt(now, Ending.REPORTED));
      if (i % 200 == 0) {
        breaks.tick(0, 100);
      }
    }
    breaks.tick(0, 100);

    var kept = newLeader().after(0);
    assertThat(kept)
        .hasSize(2 * BreakMerger.EXACT_MAX + 2)
        .contains(awaited.endedAt(101, Ending.REPORTED))
        .noneMatch(one -> one.range().contains(Key.of("middle")));
    assertThat(kept.subList(0, BreakMerger.EXACT_MAX))
        .isEqualTo(all.reversed().subList(0, BreakMerger.EXACT_MAX));
    assertThat(all)
        .allMatch(one ->
            kept.stream()
                .anyMatch(wider ->
                    wider.isMissedFrom(one.commitTs())
                        && wider.isMissedFrom(one.endTs() - 1)
                        && wider.range().contains(one.range())));
  }

  @Test
  void longBoundsAreRoundedOutwards() {
    byte[] end = new byte[5_000];
    Arrays.fill(end, 1, end.length, (byte) 0xff);
    var exact = new KeyRange(Key.of(new byte[5_000]), Key.of(end));

    breaks.report(HistoryBreak.open(1, Cause.IMPORT, exact, 9), Stage.OPEN);

    assertThat(breaks.after(0))
        .map(HistoryBreak::range)
        .containsExactly(new KeyRange(Key.of(new byte[256]), Key.of(new byte[] {1})));
  }

  @Test
  void onlyACutOverOrARestoreStartsAHistory() {
    assertThatThrownBy(() -> breaks.startHistory(Cause.UNSAFE_RECOVERY, KeyRange.ALL))
        .hasMessageContaining("CUT_OVER or RESTORE");
    assertThat(breaks.after(0)).isEmpty();
  }
}
