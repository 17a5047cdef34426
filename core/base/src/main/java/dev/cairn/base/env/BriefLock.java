package dev.cairn.base.env;

import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A reentrant lock for short sections that both event loops and an application's virtual threads
/// run. The sections must not block.
///
/// A monitor or a plain [ReentrantLock] wakes one waiter at a time. If that is a virtual thread in
/// a busy application, it may not run for seconds, and an event loop behind it waits although the
/// lock is free. Here virtual threads spin instead, so only platform threads are ever queued.
public final class BriefLock extends ReentrantLock {
  private static final long serialVersionUID = 1;

  /// Covers a holder that the system has preempted. After it, other virtual threads get a turn, in
  /// case the holder is one of them.
  private static final long SPIN_NANOS_MAX = 20_000_000;

  private static final long POLL_NANOS = 1_000_000;

  /// Runs a section under the lock.
  public void run(Runnable section) {
    lock();
    try {
      section.run();
    } finally {
      unlock();
    }
  }

  /// Runs a section under the lock, and returns its result.
  public <T extends @Nullable Object> T call(Supplier<T> section) {
    lock();
    try {
      return section.get();
    } finally {
      unlock();
    }
  }

  @Override
  public void lock() {
    if (tryLock()) {
      return;
    }
    if (!VirtualThreads.isVirtual(Thread.currentThread())) {
      super.lock();
      return;
    }
    spin();
  }

  /// Clears the interrupt flag meanwhile, since the thread would otherwise not park.
  private void spin() {
    long start = System.nanoTime();
    boolean isInterrupted = false;
    while (!tryLock()) {
      if (System.nanoTime() - start < SPIN_NANOS_MAX) {
        Thread.onSpinWait();
      } else {
        isInterrupted |= Thread.interrupted();
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
