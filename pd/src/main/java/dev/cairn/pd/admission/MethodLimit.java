package dev.cairn.pd.admission;

/// The rate and concurrency limit of one gRPC method.
///
/// @param perSecond calls per second, and also the burst size; 0 for unlimited
/// @param underWay calls in flight; 0 for unlimited
public record MethodLimit(double perSecond, long underWay) {
  /// No limit.
  public static final MethodLimit NONE = new MethodLimit(0, 0);

  public MethodLimit {
    if (!(perSecond >= 0) || Double.isInfinite(perSecond) || underWay < 0) {
      throw new IllegalArgumentException(
          "a limit must not be negative: qps %s, concurrency %d".formatted(perSecond, underWay));
    }
  }

  /// The token bucket's capacity.
  public int burst() {
    return perSecond == 0 ? 0 : (int) Math.max(1, Math.min(Integer.MAX_VALUE, perSecond));
  }
}
