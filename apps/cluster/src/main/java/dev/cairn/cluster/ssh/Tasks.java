package dev.cairn.cluster.ssh;

import com.google.common.base.Throwables;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.env.Interrupts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// Runs blocking work, such as reading a child's pipe, on threads of its own.
final class Tasks {
  private Tasks() {}

  static <T> Future<T> start(Callable<T> work) {
    var task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().name("cluster-ssh").start(task);
    return task;
  }

  /// Throws what the task has thrown.
  static <T> T await(Future<T> task, Duration timeout) throws IOException {
    try {
      return task.get(timeout.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no answer within " + DurationText.of(timeout), e);
    } catch (ExecutionException e) {
      var cause = Objects.requireNonNull(e.getCause());
      Throwables.throwIfInstanceOf(cause, IOException.class);
      Throwables.throwIfUnchecked(cause);
      throw new IOException(e);
    } catch (InterruptedException e) {
      throw Interrupts.failure("interrupted", e);
    }
  }

  /// Applies the function to all items at once, and returns the results in their order. If some
  /// throw, it waits for the rest and throws the first exception.
  static <T, R> List<R> map(Collection<T> items, Function<T, R> function) {
    var tasks = items.stream().map(item -> start(() -> function.apply(item))).toList();
    var results = new ArrayList<R>();
    var failures = new ArrayList<RuntimeException>();
    for (var task : tasks) {
      try {
        results.add(await(task, Duration.ofSeconds(Long.MAX_VALUE)));
      } catch (IOException e) {
        failures.add(new UncheckedIOException(e));
      } catch (RuntimeException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return results;
  }
}
