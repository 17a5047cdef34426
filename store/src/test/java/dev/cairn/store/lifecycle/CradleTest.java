package dev.cairn.store.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CradleTest {
  private static final long REGION = 7;

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private long nanos;
  private final Cradle cradle = new Cradle(new HandClock(), PATIENCE);
  private final List<String> said = new ArrayList<>();

  @Test
  void noMessageBringsToLifeWhatASplitIsAboutToMake() {
    assertThat(cradle.expect(REGION, () -> true)).isTrue();
    assertThat(cradle.ifFree(REGION, () -> said.add("created"))).isFalse();
    cradle.born(REGION, () -> said.add("born"));
    assertThat(cradle.ifFree(REGION, () -> said.add("created"))).isTrue();
    assertThat(said).containsExactly("born", "created");
  }

  @Test
  void whoeverAskedMeanwhileIsHeardAfterTheBirth() {
    assertThat(cradle.whenBorn(REGION, () -> false, () -> said.add("early"))).isFalse();
    cradle.expect(REGION, () -> true);
    assertThat(cradle.whenBorn(REGION, () -> false, () -> said.add("first"))).isTrue();
    assertThat(cradle.whenBorn(REGION, () -> false, () -> said.add("last"))).isTrue();
    assertThat(said).isEmpty();
    cradle.born(REGION, () -> said.add("born"));
    assertThat(said).as("one is enough, the sender asks again").containsExactly("born", "last");
  }

  @Test
  void whoeverAskedBeforeTheSplitWasHeardOfIsHeardAfterTheBirth() {
    assertThat(cradle.whenBorn(REGION, () -> true, () -> said.add("first"))).isTrue();
    assertThat(cradle.whenBorn(REGION, () -> true, () -> said.add("last"))).isTrue();
    cradle.expect(REGION, () -> true);
    cradle.born(REGION, () -> said.add("born"));
    assertThat(said).containsExactly("born", "last");
  }

  /// The Region may have been merged or removed elsewhere, so that no split will ever create it.
  @Test
  void aSplitThatNobodyHearsOfIsAwaitedForAWhileOnly() {
    assertThat(cradle.whenBorn(REGION, () -> true, () -> said.add("first"))).isTrue();
    nanos += PATIENCE.toNanos();
    assertThat(cradle.whenBorn(REGION, () -> true, () -> said.add("last"))).isTrue();
    nanos++;
    assertThat(cradle.whenBorn(REGION, () -> true, () -> said.add("late"))).isFalse();
  }

  @Test
  void ofThoseWhoAskedLongBeforeTheOldestAreForgotten() {
    for (long region = 0; region < 10_000; region++) {
      long asked = region;
      cradle.whenBorn(region, () -> true, () -> said.add("asked " + asked));
    }
    for (long region : new long[] {0, 9_999}) {
      cradle.expect(region, () -> true);
      cradle.born(region, () -> {});
    }
    assertThat(said).containsExactly("asked 9999");
  }

  @Test
  void aPeerThatIsExpectedDoesNotEndBeforeItIsBorn() {
    cradle.expect(REGION, () -> true);
    assertThat(cradle.beginEnd(REGION)).isFalse();
    cradle.born(REGION, () -> said.add("born"));
    assertThat(cradle.beginEnd(REGION)).isTrue();
    assertThat(cradle.beginEnd(REGION)).as("once").isFalse();
  }

  @Test
  void nothingBeginsWhileAPeerEnds() {
    cradle.beginEnd(REGION);
    assertThat(cradle.expect(REGION, () -> true)).isFalse();
    assertThat(cradle.ifFree(REGION, () -> said.add("created"))).isFalse();
    cradle.ended(REGION, () -> said.add("gone"));
    assertThat(cradle.ifFree(REGION, () -> said.add("created"))).isTrue();
    assertThat(said).containsExactly("gone", "created");
  }

  @Test
  void whatTheStoreDoesNotKeepIsNotExpected() {
    assertThat(cradle.expect(REGION, () -> false)).isFalse();
    assertThat(cradle.ifFree(REGION, () -> said.add("created"))).isTrue();
  }

  private final class HandClock implements Clock {
    @Override
    public long monotonicNanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return 0;
    }
  }
}
