package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class PeriodicTest {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(3);

  private final ManualLoop loop = new ManualLoop();
  private final List<CompletableFuture<Duration>> calls = new ArrayList<>();

  private CompletableFuture<Duration> call() {
    calls.add(new CompletableFuture<>());
    return calls.getLast();
  }

  @Test
  void theFirstRunIsAtOnceOrAfterOneInterval() {
    var runs = new ArrayList<String>();
    Periodic.run(loop, INTERVAL, () -> runs.add("now"));
    Periodic.runLater(loop, INTERVAL, () -> runs.add("later"));
    loop.advance(INTERVAL.multipliedBy(2));
    assertThat(runs).containsExactly("now", "later", "now", "later", "now");
  }

  @Test
  void aCallIsRepeatedOneIntervalAfterItEndsEvenIfItFails() {
    var first = Periodic.poll(loop, INTERVAL, this::call);
    loop.advance(RETRY);
    assertThat(first).isNotDone();
    calls.getLast().completeExceptionally(new IllegalStateException());
    assertThat(first).isCompleted();
    assertThat(loop.runTimer()).isEqualTo(INTERVAL);
    assertThat(calls).hasSize(2);
  }

  @Test
  void theHandlerSetsTheDelayAfterEachCall() {
    Periodic.poll(loop, this::call, (delay, failure) -> failure == null ? delay : RETRY);
    loop.runReady();
    calls.getLast().completeExceptionally(new IllegalStateException());
    loop.runReady();
    assertThat(loop.runTimer()).isEqualTo(RETRY);
    calls.getLast().complete(INTERVAL);
    loop.runReady();
    assertThat(loop.runTimer()).isEqualTo(INTERVAL);
  }
}
