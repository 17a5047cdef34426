package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.Range;
import dev.cairn.client.RawChange;
import dev.cairn.client.RawWatch;
import dev.cairn.client.RawWatchOptions;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Follows the [FunctionCounter] with a raw watch.
final class WatchedCounter implements Runnable {
  private final User user;
  private final LongSupplier acknowledged;
  private @Nullable RawWatch watch;
  private long value;

  /// The counter had this value before PD issued `expectedTs`; that is 0 while nothing is expected.
  private long expected;

  private long expectedTs;

  WatchedCounter(User user, LongSupplier acknowledged) {
    this.user = user;
    this.acknowledged = acknowledged;
  }

  @Override
  public void run() {
    if (watch == null) {
      var options = RawWatchOptions.fromNow().withSnapshot();
      watch = user.client().watchRaw(Range.key(FunctionCounter.KEY), options);
    }
    for (var set = watch.poll(Duration.ZERO); set.isPresent(); set = watch.poll(Duration.ZERO)) {
      set.get().changes().forEach(this::apply);
      if (expectedTs != 0 && set.get().checkpoint().orElse(0) >= expectedTs) {
        assertThat(value).as("the counter at %d", expectedTs).isGreaterThanOrEqualTo(expected);
        expectedTs = 0;
      }
    }
    if (expectedTs == 0) {
      expected = acknowledged.getAsLong();
      expectedTs = user.client().txn().timestamp();
    }
  }

  private void apply(RawChange change) {
    long next =
        switch (change) {
          case RawChange.Put put -> {
            assertThat(put.valueString()).as("the next value").isEqualTo("" + (value + 1));
            user.progress().count("watched increments");
            yield value + 1;
          }
          case RawChange.Image image ->
              image.pairs().stream().mapToLong(pair -> Long.parseLong(pair.valueString())).sum();
          case RawChange.Delete _, RawChange.DeleteRange _ -> 0;
        };
    assertThat(next).as("the counter after " + change).isGreaterThanOrEqualTo(value);
    value = next;
  }
}
