package dev.cairn.base.env;

import java.util.function.Consumer;

/// Creates event loops, thread pools and virtual threads.
public interface Loops {
  /// Starts a loop on a new thread named `name`. `onFatal` receives the first exception that a task
  /// throws, on the loop's thread.
  Loop open(String name, Consumer<Throwable> onFatal);

  /// A new bounded pool of `threads` threads for work that blocks in native code or on a disk.
  Pool pool(String name, int threads, int queueCapacity, Consumer<Throwable> onFatal);

  /// Runs `task` on a new virtual thread. For tasks that mostly wait.
  void spawn(String name, Runnable task);

  /// Runs `task` on a new platform thread. For rare tasks that must make progress while virtual
  /// threads that compute occupy all carriers.
  default void spawnOnPlatformThread(String name, Runnable task) {
    spawn(name, task);
  }

  /// Threads that share one queue.
  interface Pool extends AutoCloseable {
    /// Queues `task`. Returns false if the queue is full or the pool is closed; the caller then
    /// responds that it is busy.
    boolean tryExecute(Runnable task);

    /// Runs the queued tasks, then stops the threads.
    @Override
    void close();
  }
}
