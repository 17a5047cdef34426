package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Submitted tasks run even when the submitting thread defers wake-ups.
final class DeferredWakeupsTest {
  private static final int ROUNDS = 200;

  @AutoClose
  private final Loop loop =
      SystemEnv.create()
          .loops()
          .open(
              "woken-late",
              thrown -> {
                throw new AssertionError(thrown);
              });

  /// Submits a task from a thread that defers wake-ups.
  private void assertTaskRuns(Executor endOfTurn, Runnable turn) throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      var done = new CountDownLatch(1);
      var thread =
          Thread.ofPlatform()
              .start(() -> {
                DeferredWakeups.begin(endOfTurn);
                loop.execute(done::countDown);
                turn.run();
              });
      assertThat(done.await(1, TimeUnit.MINUTES)).isTrue();
      thread.join();
    }
  }

  @Test
  void aSingleTaskRunsAfterThePendingWork() throws InterruptedException {
    var queued = new ArrayDeque<Runnable>();
    assertTaskRuns(
        queued::add,
        () -> {
          while (!queued.isEmpty()) {
            queued.remove().run();
          }
        });
  }

  @Test
  void aSecondTaskWakesTheLoopImmediately() throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      var done = new CountDownLatch(1);
      var deferred = new ArrayDeque<Runnable>();
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            DeferredWakeups.begin(deferred::add);
            // A task that finds the loop awake defers nothing, so it does not count as the first.
            while (deferred.isEmpty()) {
              LockSupport.parkNanos(100_000);
              loop.execute(() -> {});
            }
            loop.execute(done::countDown);
          });
      assertThat(done.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void aStoppingThreadWakesTheLoopImmediately() throws InterruptedException {
    assertTaskRuns(
        _ -> {
          throw new RejectedExecutionException();
        },
        () -> {});
  }
}
