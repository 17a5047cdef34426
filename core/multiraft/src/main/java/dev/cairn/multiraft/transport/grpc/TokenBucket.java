package dev.cairn.multiraft.transport.grpc;

/// A bandwidth limit with a burst of 50 ms. It may be overdrawn; senders then wait.
///
/// Not thread-safe.
final class TokenBucket {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double BURST_SECONDS = 0.05;

  private double tokens;
  private long bytesPerSecond;
  private long refilledNanos;

  /// Adds the tokens earned since the last call and sets the rate, 0 for no limit.
  void refill(long rate, long nowNanos) {
    double earned = (nowNanos - refilledNanos) / NANOS_PER_SECOND * bytesPerSecond;
    tokens = rate == 0 ? 0 : Math.min(tokens + earned, rate * BURST_SECONDS);
    bytesPerSecond = rate;
    refilledNanos = nowNanos;
  }

  void take(long bytes) {
    if (bytesPerSecond > 0) {
      tokens -= bytes;
    }
  }

  boolean isOverdrawn() {
    return tokens < 0;
  }
}
