package dev.cairn.pd.api.admission;

/// A response does not fit the [ResponseQuota].
public final class ResponseRefusedException extends RuntimeException {
  private static final String EFFECT = " (a change that the request asked for may have been made)";

  private final boolean isTooLarge;

  private ResponseRefusedException(String message, boolean isTooLarge) {
    super(message + EFFECT);
    this.isTooLarge = isTooLarge;
  }

  static ResponseRefusedException tooLarge(long bytesMax) {
    return new ResponseRefusedException(
        "the response is larger than PD's limit of %d bytes; ask for a smaller range or set a limit, or give PD more memory"
            .formatted(bytesMax),
        true);
  }

  static ResponseRefusedException busy(long bytesMax) {
    return new ResponseRefusedException(
        "PD is busy: unread responses have reached their memory limit of %d bytes; retry later"
            .formatted(bytesMax),
        false);
  }

  /// Whether the response would not fit even if PD were idle.
  public boolean isTooLarge() {
    return isTooLarge;
  }
}
