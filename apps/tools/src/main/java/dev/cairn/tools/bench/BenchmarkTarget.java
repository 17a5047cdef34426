package dev.cairn.tools.bench;

import org.jspecify.annotations.Nullable;

/// A system under test. Thread-safe; only [#open] and [#close] block.
public interface BenchmarkTarget extends AutoCloseable {
  /// Connects, so that the first measured call does not have to.
  void open();

  /// Writes a pair; `caller` (from 0) selects the connection.
  void put(int caller, byte[] key, byte[] value, Callback done);

  /// Reads a key linearizably.
  void get(int caller, byte[] key, Callback done);

  /// Runs `task` after `millis` milliseconds on a thread of the target.
  void schedule(long millis, Runnable task);

  @Override
  void close();

  /// Called exactly once when a call ends, on any thread; must not block.
  @FunctionalInterface
  interface Callback {
    /// `error` is null on success, and otherwise a short name for the failure.
    void onComplete(@Nullable String error);
  }
}
