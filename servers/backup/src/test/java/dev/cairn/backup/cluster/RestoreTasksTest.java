package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RestoreTasksTest {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /// A task in native code or in a class initializer cannot give up its thread either.
  @Test
  void tasksThatKeepTheirThreadsDoNotHoldUpTheOthers() {
    int count = Runtime.getRuntime().availableProcessors() + 1;
    var started = new AtomicInteger();
    var sawAll = new AtomicInteger();
    long start = System.nanoTime();

    RestoreTasks.forEach(
        IntStream.range(0, count).boxed().toList(),
        count,
        _ -> {
          started.incrementAndGet();
          while (System.nanoTime() - start < DEADLINE.toNanos()) {
            if (started.get() == count) {
              sawAll.incrementAndGet();
              return;
            }
            Thread.onSpinWait();
          }
        });

    assertThat(sawAll).hasValue(count);
  }

  @Test
  void aTaskThatWaitsForTheSlotOfAFailingOneDoesNotStart() {
    var slots = new Semaphore(1);
    var failure = new IllegalStateException("failed");
    try (var tasks = new RestoreTasks(slots)) {
      tasks.start(() -> {
        while (!slots.hasQueuedThreads()) {
          Thread.onSpinWait();
        }
        throw failure;
      });
      assertThatThrownBy(() -> tasks.start(() -> {})).isSameAs(failure);
    }
    assertThat(slots.availablePermits()).isOne();
  }
}
