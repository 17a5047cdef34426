package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Submitted tasks run even when the submitting thread defers wake-ups.
final class LateWakesTest {
  private static final int ROUNDS = 200;

  private final Loop loop =
      SystemEnv.create()
          .loops()
          .open(
              "woken-late",
              thrown -> {
                throw new AssertionError(thrown);
              });

  @AfterEach
  void close() {
    loop.close();
  }

  /// Submits `tasks` tasks in sequence from a thread that defers wake-ups.
  private void assertTasksRun(int tasks, Executor endOfTurn, Runnable turn)
      throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      var done = new CountDownLatch(tasks);
      var thread =
          Thread.ofPlatform()
              .start(() -> {
                LateWakes.begin(endOfTurn);
                for (int i = 0; i < tasks; i++) {
                  loop.execute(done::countDown);
                }
                turn.run();
              });
      assertThat(done.await(1, TimeUnit.MINUTES)).isTrue();
      thread.join();
    }
  }

  @Test
  void aSingleTaskRunsAfterThePendingWork() throws InterruptedException {
    var queued = new ArrayDeque<Runnable>();
    assertTasksRun(
        1,
        queued::add,
        () -> {
          while (!queued.isEmpty()) {
            queued.remove().run();
          }
        });
  }

  @Test
  void aSecondTaskWakesTheLoopImmediately() throws InterruptedException {
    assertTasksRun(2, _ -> {}, () -> {});
  }

  @Test
  void aStoppingThreadWakesTheLoopImmediately() throws InterruptedException {
    assertTasksRun(
        1,
        _ -> {
          throw new RejectedExecutionException();
        },
        () -> {});
  }
}
