package dev.cairn.client.internal;

import dev.cairn.base.env.VirtualThreads;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.internal.transport.Futures;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Puts a caller's deadline on calls to PD, which [PdClient] would retry for its own timeout.
/// Thread-safe.

final class PdCalls {
  private final PdClient pd;
  private final ClientTimers timers;

  PdCalls(PdClient pd, ClientTimers timers) {
    this.pd = pd;
    this.timers = timers;
  }

  /// Blocks for the result. Throws [UnavailableException] after `timeout`.
  <T> T await(CompletableFuture<T> call, Duration timeout) {
    if (VirtualThreads.isVirtual(Thread.currentThread())) {
      // Its timed wait would wake the JDK's timer thread twice.
      return Futures.await(within(call, timeout));
    }
    try {
      return call.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw Futures.interrupted(e);
    } catch (TimeoutException e) {
      throw unreachable(e);
    } catch (ExecutionException e) {
      throw convert(e);
    }
  }

  /// Like [#await], without blocking.
  <T> CompletableFuture<T> within(CompletableFuture<T> call, Duration timeout) {
    var result = new CompletableFuture<T>();
    var timer = timers.after(timeout);
    var unusedTimeout =
        timer.whenComplete((fired, failure) -> {
          if (!result.isDone()) {
            result.completeExceptionally(failure == null ? unreachable(null) : failure);
          }
        });
    var unusedCall =
        call.whenComplete((value, failure) -> {
          if (failure == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(convert(failure));
          }
          timer.cancel(false);
        });
    return result;
  }

  private RuntimeException convert(Throwable thrown) {
    var failure = Futures.unchecked(thrown);
    if (failure instanceof CairnException known && known.code() == ErrorCode.PD_UNREACHABLE) {
      return unreachable(failure);
    }
    return timers.isClosed() ? ClientTimers.closedError() : failure;
  }

  private UnavailableException unreachable(@Nullable Throwable cause) {
    return new UnavailableException(ErrorCode.PD_UNREACHABLE, pd.describeOutage(), cause);
  }
}
