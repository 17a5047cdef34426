package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class BriefLockTest {
  private final BriefLock lock = new BriefLock();
  private final AtomicInteger started = new AtomicInteger();
  private volatile boolean isOver;
  private int count;

  @Test
  void aPlatformThreadDoesNotWaitBehindAVirtualOneThatGetsNoCore() throws InterruptedException {
    var eventLoop = new Thread(() -> lock.run(() -> {}));
    try {
      lock.run(() -> {
        startVirtual(() -> lock.run(() -> {}));
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
          startVirtual(() -> spinUntil(() -> isOver));
        }
        eventLoop.start();
        spinUntil(() -> eventLoop.getState() != Thread.State.RUNNABLE);
      });
      assertThat(eventLoop.join(Duration.ofSeconds(20))).isTrue();
    } finally {
      isOver = true;
    }
  }

  @Test
  void sectionsOfBothKindsOfThreadExcludeEachOther() {
    Runnable increments =
        () -> {
          for (int i = 0; i < 100_000; i++) {
            lock.run(() -> count = lock.call(() -> count + 1));
          }
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      threads.execute(increments);
      threads.execute(increments);
      increments.run();
    }
    assertThat(count).isEqualTo(300_000);
  }

  private void startVirtual(Runnable task) {
    int before = started.get();
    Thread.startVirtualThread(() -> {
      started.incrementAndGet();
      task.run();
    });
    spinUntil(() -> started.get() > before);
  }

  private static void spinUntil(BooleanSupplier isDone) {
    long start = System.nanoTime();
    while (!isDone.getAsBoolean()) {
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofMinutes(1));
    }
  }
}
