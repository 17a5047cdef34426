package dev.cairn.mvcc.gc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The cost of a round when the index is small for the data, as in a large store.
final class LargeSpanGcTest {
  private static final int KEYS = 40_000;
  private static final long DAY = Timestamps.ofMillis(Duration.ofDays(1).toMillis());

  @AutoClose private final GcTestRegion data = new GcTestRegion();

  private void update(int count, long commitTs) {
    IntStream.range(0, count)
        .forEach(i -> data.put("k" + (100_000 + i * (KEYS / count)), commitTs, "v"));
  }

  /// The index has no room for single keys.
  private GcTestStore withOneSpan(long records) {
    update(KEYS, 10);
    var index = new GarbageIndex(0);
    index.restore(List.of(new GarbageIndex.SavedSpan(Key.EMPTY, GarbageIndex.NEVER, records, 0)));
    return new GcTestStore(data, data.follow(index));
  }

  @Test
  void scatteredUpdatesCostOnlyTheirKeys() {
    update(KEYS, 10);
    var store = new GcTestStore(data, data.follow(new GarbageIndex()));
    assertThat(store.round(100)).isEqualTo(KEYS);
    update(100, 150);
    update(10, 250);

    assertThat(store.round(200)).isLessThan(300);
    assertThat(store.reclaimed()).isEqualTo(100);
    assertThat(store.round(300)).isLessThan(30);
    assertThat(store.reclaimed()).isEqualTo(110);
    assertThat(store.round(400)).isZero();
  }

  @Test
  void aLargeSpanWaitsForEnoughGarbage() {
    var store = withOneSpan(KEYS);
    update(100, 150);
    assertThat(store.round(200)).isZero();

    update(4_000, 250);
    store.round(300);
    assertThat(store.reclaimed()).isEqualTo(4_100);
  }

  @Test
  void aLargeSpanWaitsAtMostADay() {
    var store = withOneSpan(KEYS);
    update(100, 350);
    assertThat(store.round(349 + DAY)).isZero();
    store.round(350 + DAY);
    assertThat(store.reclaimed()).isEqualTo(100);
  }

  @Test
  void aHotKeyDoesNotWaitWithItsSpan() {
    var store = withOneSpan(300_000);
    IntStream.range(1_000, 1_500).forEach(commitTs -> data.put("k100007", commitTs, "v"));

    assertThat(store.round(2_000)).isLessThan(2_000);
    assertThat(store.reclaimed()).isEqualTo(500);
  }

  @Test
  void regionsThatAnotherStoreLeadsDoNotKeepTheirNeighborsDue() {
    update(2_000, 10);
    var store = new GcTestStore(data, data.follow(new GarbageIndex(20, 2_000)));
    store.splitAt(List.of(GcTestRegion.stored("k110000"), GcTestRegion.stored("k120000")));
    store.stopLeading(1);

    assertThat(store.round(100)).isGreaterThanOrEqualTo(1_500);
    assertThat(store.round(200)).isZero();
  }

  @Test
  void aKeyThatIsUpdatedInEveryRoundNeverCostsItsSpan() {
    update(2_000, 10);
    var store = new GcTestStore(data, data.follow(new GarbageIndex()));
    store.round(100);
    for (long now = 101; now < 130; now++) {
      update(1, now);
      assertThat(store.round(now)).isBetween(2L, 4L);
    }
  }
}
