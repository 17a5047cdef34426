package dev.cairn.http;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.ApiException;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Lets a stopping server finish the requests that it has begun to execute. Thread-safe.
final class RunningRequests {
  private final Semaphore permits = new Semaphore(Integer.MAX_VALUE);
  private volatile boolean isStopping;

  /// Throws once the server is stopping. Otherwise [#end] must follow.
  void begin() {
    if (isStopping || !permits.tryAcquire()) {
      throw stopping();
    }
  }

  /// For a request that a stopping server would not wait for.
  void checkNotStopping() {
    if (isStopping) {
      throw stopping();
    }
  }

  private static ApiException stopping() {
    return ApiError.UNAVAILABLE.because("this HTTP server is stopping");
  }

  void end() {
    permits.release();
  }

  boolean isStopping() {
    return isStopping;
  }

  /// Refuses new requests, and waits for the others.
  void stop(Duration timeout) {
    isStopping = true;
    var _ = Uninterruptibles.tryAcquireUninterruptibly(permits, Integer.MAX_VALUE, timeout);
  }
}
