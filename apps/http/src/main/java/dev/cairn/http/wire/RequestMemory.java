package dev.cairn.http.wire;

import java.util.concurrent.Semaphore;

/// One request's share of the bytes that all requests together may hold. Not thread-safe.
public final class RequestMemory implements AutoCloseable {
  public static final int BYTES_MAX = 16 << 20;

  private final Semaphore available;
  private int reserved;

  public RequestMemory(Semaphore available) {
    this.available = available;
  }

  /// Counts bytes of the body, or of the values that were read. Throws [ApiException] at a limit,
  /// so it must not follow a write.
  public void reserve(int bytes) {
    checkFits(bytes);
    if (!available.tryAcquire(bytes)) {
      throw ApiError.UNAVAILABLE.because("the HTTP server has too many large requests; try again");
    }
    reserved += bytes;
  }

  void checkFits(long bytes) {
    if (bytes > BYTES_MAX - reserved) {
      throw ApiError.TOO_LARGE.because(
          "a request and the values that it reads may have at most " + (BYTES_MAX >> 20) + " MiB");
    }
  }

  @Override
  public void close() {
    available.release(reserved);
    reserved = 0;
  }
}
