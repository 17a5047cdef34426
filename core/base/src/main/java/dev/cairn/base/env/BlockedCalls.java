package dev.cairn.base.env;

import java.lang.management.ManagementFactory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Finds calls that are blocked, by sampling. A call costs two stores and no clock read.
///
/// Ages count samples, not time, so a pause of the whole process ages no call. A call that uses CPU
/// is making progress and does not age either.
///
/// Thread-safe, except that one thread calls [#sample].
public final class BlockedCalls {
  private static final long PROGRESS_CPU_NANOS = 2_000_000;

  private final Queue<Call> threads = new ConcurrentLinkedQueue<>();

  @SuppressWarnings("ThreadLocalUsage") // one instance per disk
  private final ThreadLocal<Call> current = ThreadLocal.withInitial(this::register);

  /// The current call of one thread.
  public static final class Call implements AutoCloseable {
    private final Thread thread = Thread.currentThread();

    /// Odd during a call.
    private final AtomicLong sequence = new AtomicLong();

    private long sampledSequence;
    private long sampledCpuNanos;
    private long age;

    private Call() {}

    private void advance() {
      sequence.setRelease(sequence.getPlain() + 1);
    }

    @Override
    public void close() {
      advance();
    }

    private long sample() {
      long now = sequence.getAcquire();
      if (now % 2 == 0) {
        return 0;
      }
      long cpuNanos =
          VirtualThreads.isVirtual(thread)
              ? 0
              : ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getId());
      boolean isBlocked = now == sampledSequence && cpuNanos - sampledCpuNanos < PROGRESS_CPU_NANOS;
      sampledSequence = now;
      sampledCpuNanos = cpuNanos;
      age = isBlocked ? age + 1 : 0;
      return age;
    }
  }

  private Call register() {
    var call = new Call();
    threads.add(call);
    return call;
  }

  /// Marks the calling thread as inside a call until the result is closed. Calls must not nest.
  public Call enter() {
    var call = current.get();
    call.advance();
    return call;
  }

  /// Takes a sample and returns the age of the oldest blocked call, in sampling intervals.
  public long sample() {
    threads.removeIf(call -> !call.thread.isAlive());
    long oldest = 0;
    for (var call : threads) {
      oldest = Math.max(oldest, call.sample());
    }
    return oldest;
  }
}
