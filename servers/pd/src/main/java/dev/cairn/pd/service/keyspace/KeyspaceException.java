package dev.cairn.pd.service.keyspace;

/// A keyspace request was rejected and changed nothing.
public final class KeyspaceException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Reason reason;

  /// Why the request was rejected.
  public enum Reason {
    /// The keyspace does not exist.
    UNKNOWN,
    /// A keyspace with that name already exists.
    TAKEN,
    /// The request is invalid or not allowed in the current state.
    ILLEGAL
  }

  KeyspaceException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
