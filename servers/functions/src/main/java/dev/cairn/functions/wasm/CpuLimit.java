package dev.cairn.functions.wasm;

import dev.cairn.base.env.Loop;
import dev.cairn.functions.FunctionException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Interrupts the thread that created it once that has used some CPU time. Waiting for a disk or a
/// core does not count, so a busy machine does not fail calls.
final class CpuLimit implements AutoCloseable {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final long CHECK_NANOS_MIN = 1_000_000;

  private final Thread thread = Thread.currentThread();
  private final long startNanos = THREADS.getCurrentThreadCpuTime();
  private final long limitNanos;
  private final Loop watchdog;
  private Loop.@Nullable Timer timer;
  private boolean isClosed;

  private CpuLimit(Duration limit, Loop watchdog) {
    this.limitNanos = limit.toNanos();
    this.watchdog = watchdog;
  }

  static CpuLimit start(Duration limit, Loop watchdog) {
    var started = new CpuLimit(limit, watchdog);
    if (started.startNanos < 0) {
      throw new FunctionException("this JVM cannot measure the CPU time of a thread");
    }
    started.check();
    return started;
  }

  long usedNanos() {
    return THREADS.getThreadCpuTime(thread.threadId()) - startNanos;
  }

  private synchronized void check() {
    if (isClosed) {
      return;
    }
    long left = limitNanos - usedNanos();
    if (left > 0) {
      timer = watchdog.schedule(Duration.ofNanos(Math.max(left, CHECK_NANOS_MIN)), this::check);
    } else {
      thread.interrupt();
    }
  }

  /// Also clears the interrupt.
  @Override
  public synchronized void close() {
    isClosed = true;
    if (timer != null) {
      timer.cancel();
    }
    var _ = Thread.interrupted();
  }
}
