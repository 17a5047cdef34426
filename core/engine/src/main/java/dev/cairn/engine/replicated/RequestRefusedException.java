package dev.cairn.engine.replicated;

/// Ends a read, or a command that has not proposed its write yet, with a Region error.
public final class RequestRefusedException extends RuntimeException {
  private final transient RegionError error;

  /// Has no stack trace, since a refusal is routine.
  public RequestRefusedException(RegionError error) {
    super(error.message(), null, false, false);
    this.error = error;
  }

  public RegionError error() {
    return error;
  }
}
