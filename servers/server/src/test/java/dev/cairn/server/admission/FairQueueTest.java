package dev.cairn.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Loops;
import dev.cairn.base.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import kvproto.kvrpcpb.CommandPri;
import kvproto.kvrpcpb.Context;
import org.junit.jupiter.api.Test;

final class FairQueueTest {
  private final ManualClock clock = new ManualClock();
  private final Deque<Runnable> turns = new ArrayDeque<>();
  private final Map<String, Integer> millis = new HashMap<>();
  private boolean isFull;
  private final FairQueue queue =
      new FairQueue(
          new Loops.Pool() {
            @Override
            public boolean tryExecute(Runnable task) {
              return !isFull && turns.add(task);
            }

            @Override
            public void close() {}
          },
          clock);

  private static Context.Builder group(String name, int priority) {
    var context = Context.newBuilder();
    context
        .getResourceControlContextBuilder()
        .setResourceGroupName(name)
        .setOverridePriority(priority);
    return context;
  }

  /// Queues a task that queues itself again, as a long scan does.
  private void repeat(String name, Context.Builder context, int taskMillis) {
    var _ =
        queue.tryExecute(
            context.build(),
            () -> {
              clock.advance(Duration.ofMillis(taskMillis));
              millis.merge(name, taskMillis, Integer::sum);
              repeat(name, context, taskMillis);
            });
  }

  private void run(int tasks) {
    for (int i = 0; i < tasks; i++) {
      turns.remove().run();
    }
  }

  private double ratio(String one, String other) {
    return (double) millis.get(one) / millis.get(other);
  }

  @Test
  void groupsShareTimeEquallyWhateverTheirTasks() {
    for (int i = 0; i < 50; i++) {
      repeat("many", group("a", 8), 4);
    }
    repeat("one", group("b", 8), 1);
    run(5000);
    assertThat(ratio("many", "one")).isBetween(0.95, 1.05);
  }

  @Test
  void prioritiesDivideTheTimeAndBackgroundWorkYields() {
    repeat("high", group("a", 16), 2);
    repeat("normal", group("b", 8), 2);
    repeat("low", group("b", 8).setPriority(CommandPri.Low), 2);
    repeat("background", group("b", 8).setRequestSource("leader_internal_stats"), 2);
    run(30_000);
    assertThat(ratio("high", "normal")).isBetween(7.0, 9.0);
    assertThat(ratio("normal", "low")).isBetween(7.0, 9.0);
    assertThat(ratio("normal", "background")).isBetween(28.0, 36.0);
  }

  @Test
  void aStreamOfSingleRequestsDoesNotStarveAScan() {
    repeat("scan", group("a", 1), 2);
    var isWaiting = new AtomicBoolean();
    for (int i = 0; i < 900; i++) {
      if (!isWaiting.getAndSet(true)) {
        var _ =
            queue.tryExecute(
                group("b", 8).build(),
                () -> {
                  clock.advance(Duration.ofMillis(2));
                  isWaiting.set(false);
                });
      }
      run(1);
    }
    assertThat(millis.get("scan")).isBetween(100, 400);
  }

  @Test
  void aRefusedTaskNeverRuns() {
    repeat("taken", group("a", 8), 1);
    isFull = true;
    repeat("refused", group("b", 16), 1);
    run(1);
    assertThat(millis).containsOnlyKeys("taken");
  }
}
