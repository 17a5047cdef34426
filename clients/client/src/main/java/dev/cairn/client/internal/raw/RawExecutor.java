package dev.cairn.client.internal.raw;

import dev.cairn.base.env.VirtualThreads;
import dev.cairn.client.error.InterruptedCallException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.Router;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Runs raw operations, and turns their failures into exceptions that say whether data may have
/// changed. Thread-safe.
public final class RawExecutor {
  private final Router router;
  private final RawOptions options;
  private final ReadMode readMode;
  private final CallerLag lag;

  /// Creates an executor whose operations all have these options.
  public RawExecutor(Router router, RawOptions options) {
    this(router, options, ReadMode.LEADER, new CallerLag(options.timeout()));
  }

  private RawExecutor(Router router, RawOptions options, ReadMode readMode, CallerLag lag) {
    this.router = router;
    this.options = options;
    this.readMode = readMode;
    this.lag = lag;
  }

  /// A copy whose reads go to these replicas.
  public RawExecutor withReadMode(ReadMode mode) {
    return new RawExecutor(router, options, mode, lag);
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
    boolean isVirtual = VirtualThreads.isVirtual(Thread.currentThread());
    if (isVirtual && lag.shouldRefuse(now())) {
      long delay = lag.refusalDelayNanos(now());
      if (delay > 0) {
        LockSupport.parkNanos(delay);
      }
      throw refusal(command);
    }
    var call = newCall(command);
    var result = start(command, call);
    var thrown = awaitFailure(call, result, isVirtual);
    if (thrown == null) {
      return result.join();
    }
    var failure = Futures.unchecked(thrown);
    // It was created on an event loop, where the stack says nothing about the caller.
    failure.fillInStackTrace();
    throw failure;
  }

  /// Returns null if the call succeeds. `result.get()` would record a further stack trace.
  private @Nullable Throwable awaitFailure(
      RawCall call, CompletableFuture<?> result, boolean measuresLag) {
    var end =
        result.handle((value, failure) -> {
          if (measuresLag) {
            lag.onResult(call, now());
          }
          // Never null: `get` branches on that, and the first failures of a burst would each
          // deoptimize a further frame of their parked thread.
          return Optional.ofNullable(failure);
        });
    try {
      var thrown = end.get();
      lag.onResumed(call, now());
      return thrown.orElse(null);
    } catch (InterruptedException e) {
      var unused = end.thenRun(() -> lag.onResumed(call, now()));
      throw call.fail(Futures.interrupted(e));
    } catch (ExecutionException e) {
      return e;
    }
  }

  private UnavailableException refusal(RawOperation<?> command) {
    var failure =
        UnavailableException.withoutStackTrace(
            "the call was not sent, because this application is overloaded: its virtual threads wait too long for a core");
    router.metrics().onRequestFailure("overloaded");
    router.metrics().onCall(command.name(), 0, failure);
    return failure;
  }

  private long now() {
    return router.clock().monotonicNanos();
  }

  private RawCall newCall(RawOperation<?> command) {
    return new RawCall(command.name(), router.deadlineIn(options.timeout()), options, readMode);
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(
      RawOperation<T> command, RawCall call) {
    long start = now();
    return CompletableFuture.completedFuture(call)
        .thenCompose(command.body())
        .handle((value, thrown) -> {
          var failure = thrown == null ? null : call.fail(Futures.unchecked(thrown));
          router.metrics().onCall(command.name(), now() - start, failure);
          if (failure != null) {
            throw Futures.wrap(failure);
          }
          return value;
        });
  }
}
