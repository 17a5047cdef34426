package dev.cairn.store.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.RandomSource;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.load.AutoSplitController.CheckResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/// Tests load-based splitting with one check per simulated second.
final class AutoSplitControllerTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int HOT = 3_000;
  private static final int SECONDS = 11;

  private final Random random = new Random(7);
  private final AutoSplitController controller =
      new AutoSplitController(Settings.DEFAULTS, random());
  private final ReadLoad load = new ReadLoad();
  private final Region region = new Region(1, KeyRange.ALL, new Epoch(1, 1), List.of());

  private RandomSource random() {
    return new RandomSource() {
      @Override
      public long nextLong() {
        return random.nextLong();
      }

      @Override
      public int nextInt(int bound) {
        return random.nextInt(bound);
      }
    };
  }

  /// Runs `reads` point reads per second and returns the result of each check.
  private List<CheckResult> readKeys(int seconds, int reads, IntFunction<String> keys) {
    var results = new ArrayList<CheckResult>();
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < reads; i++) {
        load.count(keys.apply(i).getBytes(UTF_8), 10);
      }
      results.add(controller.check(region, load, SECOND));
      controller.endRound();
    }
    return results;
  }

  /// Runs `reads` range reads of 1 MiB per second.
  private List<CheckResult> readRanges(int seconds, int reads, IntFunction<ReadRange> spans) {
    var results = new ArrayList<CheckResult>();
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < reads; i++) {
        var span = spans.apply(i);
        load.count(span.from(), span.to(), 1 << 20);
      }
      results.add(controller.check(region, load, SECOND));
      controller.endRound();
    }
    return results;
  }

  private static Key splitKey(List<CheckResult> results) {
    assertThat(results.subList(0, results.size() - 1)).containsOnly(new CheckResult.NoSplit());
    return results.getLast() instanceof CheckResult.SplitAt(var key) ? key : Key.EMPTY;
  }

  private String anyOf(int count) {
    return "k%02d".formatted(random.nextInt(count));
  }

  @Test
  void uniformReadsSplitInTheMiddle() {
    var key = splitKey(readKeys(SECONDS, HOT, _ -> anyOf(100)));
    assertThat(key).isBetween(Key.of("k35"), Key.of("k65"));
  }

  @Test
  void readsSkewedToTheEndSplitNearTheEnd() {
    var key = splitKey(readKeys(SECONDS, HOT, i -> i % 10 == 0 ? anyOf(100) : "z" + anyOf(100)));
    assertThat(key).isBetween(Key.of("zk20"), Key.of("zk70"));
  }

  @Test
  void twoHotKeysAreSeparated() {
    assertThat(splitKey(readKeys(SECONDS, HOT, i -> i % 2 == 0 ? "a" : "b")))
        .isStrictlyBetween(Key.of("a"), Key.of("b"))
        .matches(key -> MemComparable.isEncoded(key.bytes()));
  }

  @Test
  void rawKeysWithALongCommonPrefixSplitEvenly() {
    var key = splitKey(readKeys(SECONDS, HOT, _ -> "customers/" + anyOf(100)));
    assertThat(key).isBetween(Key.of("customers/k35"), Key.of("customers/k65"));
  }

  @Test
  void aSingleHotKeyCannotBeSplit() {
    var results = readKeys(SECONDS, HOT, _ -> "k");
    assertThat(results.getLast()).isEqualTo(new CheckResult.NoSplitKey());
    assertThat(readKeys(SECONDS - 1, HOT, _ -> "k"))
        .as("detection restarts")
        .containsOnly(new CheckResult.NoSplit());
  }

  @Test
  void aPauseResetsTheCount() {
    assertThat(readKeys(SECONDS - 1, HOT, _ -> anyOf(100))).containsOnly(new CheckResult.NoSplit());
    assertThat(readKeys(1, HOT - 1, _ -> anyOf(100))).containsOnly(new CheckResult.NoSplit());
    assertThat(readKeys(SECONDS - 1, HOT, _ -> anyOf(100))).containsOnly(new CheckResult.NoSplit());
    assertThat(readKeys(1, HOT, _ -> anyOf(100)).getFirst())
        .isInstanceOf(CheckResult.SplitAt.class);
  }

  @Test
  void aNewLoadCounterForTheSameRegionResetsTheCount() {
    readKeys(SECONDS - 1, HOT, _ -> anyOf(100));
    var other = new ReadLoad();
    for (int i = 0; i < HOT; i++) {
      other.count("k".getBytes(UTF_8), 10);
    }
    assertThat(controller.check(region, other, SECOND)).isEqualTo(new CheckResult.NoSplit());
  }

  @Test
  void aRegionNoLongerLedIsDropped() {
    readKeys(SECONDS - 1, HOT, _ -> anyOf(100));
    controller.endRound();
    assertThat(readKeys(SECONDS - 1, HOT, _ -> anyOf(100))).containsOnly(new CheckResult.NoSplit());
  }

  @Test
  void aHighByteRateMakesARegionHot() {
    var key =
        splitKey(
            readRanges(
                SECONDS,
                30,
                i ->
                    new ReadRange(Key.of("r%02d".formatted(i)), Key.of("r%02d".formatted(i + 1)))));
    assertThat(key).isBetween(Key.of("r08"), Key.of("r22"));
    assertThat(readRanges(SECONDS, 29, i -> new ReadRange(Key.of("r" + i), Key.of("s"))))
        .containsOnly(new CheckResult.NoSplit());
  }

  @Test
  void fullScansDoNotCauseASplit() {
    var results = readRanges(SECONDS, 40, _ -> new ReadRange(Key.EMPTY, Key.EMPTY));
    assertThat(results.getLast()).isEqualTo(new CheckResult.NoSplitKey());
    var overlapping =
        readRanges(SECONDS, 40, i -> new ReadRange(Key.of("a" + i % 3), Key.of("y" + i % 3)));
    assertThat(overlapping.getLast()).isEqualTo(new CheckResult.NoSplitKey());
  }

  @Test
  void thePagesOfOneRawScanAreNotSeparatedByGuardsThatBothSpan() {
    var first = new ReadRange(Key.of("r1"), Key.of("r10054"));
    var second = new ReadRange(Key.of("r10054").next(), Key.of("r10177"));
    var results = readRanges(SECONDS, 40, i -> i % 2 == 0 ? first : second);
    assertThat(results.getLast()).isEqualTo(new CheckResult.NoSplitKey());
  }

  @Test
  void rawScansWithALongCommonPrefixSplitEvenly() {
    IntFunction<Key> customer = i -> Key.of("customers/%02d".formatted(i));
    var results =
        readRanges(SECONDS, 40, i -> new ReadRange(customer.apply(i), customer.apply(i + 1)));
    assertThat(splitKey(results)).isBetween(customer.apply(12), customer.apply(28));
  }

  @Test
  void aLateCheckStillMeasuresPerSecond() {
    for (int i = 0; i < 2 * HOT - 1; i++) {
      load.count("k".getBytes(UTF_8), 10);
    }
    assertThat(controller.check(region, load, 2 * SECOND)).isEqualTo(new CheckResult.NoSplit());
    assertThat(load.takeSamples()).isEmpty();
  }

  @Test
  void samplingIsUniform() {
    int[] taken = new int[10];
    for (int round = 0; round < 400; round++) {
      var reservoir = new ReadSampler(20, random());
      for (int i = 0; i < 10_000; i++) {
        reservoir.offer(Integer.toString(i / 1_000).getBytes(UTF_8));
      }
      reservoir.samples().forEach(span -> taken[span.from().bytes()[0] - '0']++);
    }
    assertThat(taken)
        .satisfies(counts -> {
          for (int count : counts) {
            assertThat(count).isBetween(600, 1_000);
          }
        });
  }
}
