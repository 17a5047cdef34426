package dev.cairn.client.internal.raw;

import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.Router;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs raw operations, and turns their failures into exceptions that say whether data may have
/// changed. Thread-safe.

public final class RawExecutor {
  private final Router router;
  private final RawOptions options;
  private final ReadMode readMode;

  /// Creates an executor whose operations all have these options.
  public RawExecutor(Router router, RawOptions options) {
    this(router, options, ReadMode.LEADER);
  }

  private RawExecutor(Router router, RawOptions options, ReadMode readMode) {
    this.router = router;
    this.options = options;
    this.readMode = readMode;
  }

  /// A copy whose reads go to these replicas.
  public RawExecutor withReadMode(ReadMode mode) {
    return new RawExecutor(router, options, mode);
  }

  /// Starts an operation. The future usually completes on an event loop.
  public <T extends @Nullable Object> CompletableFuture<T> start(RawOperation<T> command) {
    return start(command, newCall(command));
  }

  /// Runs an operation and waits for it. An interrupt stops its retries.
  public <T extends @Nullable Object> T await(RawOperation<T> command) {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedCallException("interrupted", null);
    }
    var call = newCall(command);
    try {
      return start(command, call).get();
    } catch (InterruptedException e) {
      throw call.fail(Futures.interrupted(e));
    } catch (ExecutionException e) {
      var failure = Futures.unchecked(e);
      // It was created on an event loop, where the stack says nothing about the caller.
      failure.setStackTrace(new Throwable().getStackTrace());
      throw failure;
    }
  }

  private RawCall newCall(RawOperation<?> command) {
    return new RawCall(command.name(), router.deadlineIn(options.timeout()), options, readMode);
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(
      RawOperation<T> command, RawCall call) {
    long start = router.clock().monotonicNanos();
    return CompletableFuture.completedFuture(call)
        .thenCompose(command.body())
        .handle((value, thrown) -> {
          var failure = thrown == null ? null : call.fail(Futures.unchecked(thrown));
          router.metrics().onCall(command.name(), router.clock().monotonicNanos() - start, failure);
          if (failure != null) {
            throw failure;
          }
          return value;
        });
  }
}
