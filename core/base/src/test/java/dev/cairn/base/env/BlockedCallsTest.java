package dev.cairn.base.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class BlockedCallsTest {
  private final BlockedCalls calls = new BlockedCalls();

  @Test
  void aBlockedCallAgesWithEachSampleUntilItReturns() throws InterruptedException {
    var gate = new Semaphore(0);
    var thread =
        Thread.ofPlatform()
            .start(() -> {
              try (var _ = calls.enter()) {
                gate.acquireUninterruptibly();
              }
            });
    while (thread.getState() != Thread.State.WAITING || !gate.hasQueuedThreads()) {
      Thread.onSpinWait();
    }
    assertThat(List.of(calls.sample(), calls.sample(), calls.sample())).containsExactly(0L, 1L, 2L);
    gate.release();
    thread.join();
    assertThat(calls.sample()).isZero();
  }

  @Test
  void consecutiveCallsDoNotAddUp() {
    for (int i = 0; i < 10; i++) {
      try (var _ = calls.enter()) {
        assertThat(calls.sample()).isZero();
      }
    }
  }

  @Test
  void aCallThatComputesIsNotBlocked() {
    var threads = ManagementFactory.getThreadMXBean();
    try (var _ = calls.enter()) {
      for (int i = 0; i < 3; i++) {
        long until = threads.getCurrentThreadCpuTime() + 5_000_000;
        while (threads.getCurrentThreadCpuTime() < until) {
          Thread.onSpinWait();
        }
        assertThat(calls.sample()).isZero();
      }
    }
  }
}
