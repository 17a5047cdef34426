package dev.cairn.pd.api.admission;

/// The rate and concurrency limit of one gRPC method.
///
/// @param qps Calls of the method per second, and also the burst size. 0 means no limit.
/// @param concurrency Calls of the method in flight. 0 means no limit.
public record MethodLimit(double qps, long concurrency) {
  /// No limit.
  public static final MethodLimit NONE = new MethodLimit(0, 0);

  public MethodLimit {
    if (!(qps >= 0) || Double.isInfinite(qps) || concurrency < 0) {
      throw new IllegalArgumentException(
          "a limit must not be negative: qps %s, concurrency %d".formatted(qps, concurrency));
    }
  }

  /// The token bucket's capacity.
  public int burst() {
    return qps == 0 ? 0 : (int) Math.max(1, Math.min(Integer.MAX_VALUE, qps));
  }
}
