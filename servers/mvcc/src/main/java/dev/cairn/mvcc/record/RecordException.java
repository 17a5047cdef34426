package dev.cairn.mvcc.record;

/// Thrown for a corrupt lock or write record. The request fails and the record is left unchanged,
/// since it may still belong to a transaction.
public final class RecordException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// `message` must name the record's key.
  public RecordException(String message) {
    super(message);
  }

  public RecordException(String message, Throwable cause) {
    super(message, cause);
  }
}
