package dev.cairn.backup.log;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// The callers of force flush. One is answered by the first flush that starts after its call, so
/// all who arrive during a flush share the next.
///
/// Thread: the worker's loop.
final class FlushWaiters {
  private static final int WAITERS_MAX = 4096;

  private final String task;
  private final Set<CompletableFuture<List<FlushResult>>> queued = new LinkedHashSet<>();
  private final Set<CompletableFuture<List<FlushResult>>> flushing = new LinkedHashSet<>();

  FlushWaiters(String task) {
    this.task = task;
  }

  void add(CompletableFuture<List<FlushResult>> waiter) {
    if (size() >= WAITERS_MAX) {
      waiter.complete(failure("too many force flush requests are waiting"));
    } else if (!waiter.isDone()) {
      queued.add(waiter);
    }
  }

  /// Forgets a caller that has timed out or cancelled.
  @SuppressWarnings("CollectionUndefinedEquality") // Compared by identity.
  void remove(CompletableFuture<List<FlushResult>> waiter) {
    queued.remove(waiter);
    flushing.remove(waiter);
  }

  int size() {
    return queued.size() + flushing.size();
  }

  boolean needFlush() {
    return !queued.isEmpty();
  }

  void onFlushStarted() {
    flushing.addAll(queued);
    queued.clear();
  }

  /// @param isComplete whether the flush covered every Region; if not, the callers wait for another
  void onFlushed(boolean isComplete) {
    if (isComplete) {
      answer(flushing, List.of(new FlushResult(task, true, "")));
    } else {
      queued.addAll(flushing);
      flushing.clear();
    }
  }

  void onFlushFailed(String error) {
    answer(flushing, failure(error));
  }

  void failAll(String error, boolean idle) {
    var results = List.of(new FlushResult(task, false, error, idle));
    answer(flushing, results);
    answer(queued, results);
  }

  List<FlushResult> failure(String error) {
    return List.of(new FlushResult(task, false, error));
  }

  private static void answer(
      Set<CompletableFuture<List<FlushResult>>> waiters, List<FlushResult> results) {
    var all = List.copyOf(waiters);
    waiters.clear();
    all.forEach(waiter -> waiter.complete(results));
  }
}
