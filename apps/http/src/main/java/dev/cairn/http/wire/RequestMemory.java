package dev.cairn.http.wire;

import java.util.function.Supplier;

/// The bytes that one request holds until its response is sent. Not thread-safe.

public final class RequestMemory implements AutoCloseable {
  public static final int BYTES_MAX = 16 << 20;

  /// Each connection has this much outside its caller's share, so small requests are never refused.
  private static final int RESERVE_BYTES = 16 << 10;

  private final CallerShares shares;
  private final String caller;
  private final int bytesMax;
  private long used;

  public RequestMemory(CallerShares shares, String caller) {
    this(shares, caller, BYTES_MAX);
  }

  private RequestMemory(CallerShares shares, String caller, int bytesMax) {
    this.shares = shares;
    this.caller = caller;
    this.bytesMax = bytesMax;
  }

  /// For a route that needs no authentication. It gets the reserve, and no share.
  public static RequestMemory anonymous(CallerShares shares) {
    return new RequestMemory(shares, "", RESERVE_BYTES);
  }

  /// Counts bytes of the body, or of the values that were read. Throws [ApiException] at a limit,
  /// so it must not follow a write.
  public void reserve(int bytes) {
    checkFits(bytes);
    long more = beyondReserve(used + bytes) - beyondReserve(used);
    if (more > 0) {
      shares.acquire(caller, more);
    }
    used += bytes;
  }

  /// Counts the one event that a watch sends at a time, until [#close]. It waits for its turn,
  /// because a refusal would end the watch.
  public void awaitEvent(long bytes) throws InterruptedException {
    close();
    long counted = Math.min(bytes, bytesMax);
    if (counted > RESERVE_BYTES) {
      shares.await(caller, beyondReserve(counted));
    }
    used = counted;
  }

  /// Runs a write and counts its result. That cannot be refused any more, so it may exceed the
  /// caller's share. Further such writes then throw [ApiException] before they run.
  public byte[] reserveResultOf(Supplier<byte[]> write) {
    shares.acquire(caller, 0);
    byte[] result = write.get();
    shares.add(caller, beyondReserve(used + result.length) - beyondReserve(used));
    used += result.length;
    return result;
  }

  private static long beyondReserve(long bytes) {
    return Math.max(0, bytes - RESERVE_BYTES);
  }

  void checkFits(long bytes) {
    if (bytes > bytesMax - used) {
      var limit = bytesMax == BYTES_MAX ? (bytesMax >> 20) + " MiB" : (bytesMax >> 10) + " KiB";
      throw ApiError.TOO_LARGE.because(
          "a request and the values that it reads may have at most " + limit);
    }
  }

  @Override
  public void close() {
    if (used > RESERVE_BYTES) {
      shares.release(caller, beyondReserve(used));
    }
    used = 0;
  }
}
