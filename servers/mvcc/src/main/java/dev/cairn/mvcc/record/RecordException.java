package dev.cairn.mvcc.record;

/// Thrown for a corrupt lock or write record. The request fails and the record is left unchanged,
/// since it may still belong to a transaction.
public final class RecordException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// Ends the messages about a store's own records.
  public static final String ADVICE =
      "; `cairn ctl region --check` lists the damaged keys and says how to repair them";

  /// `message` must name the record's key.
  public RecordException(String message) {
    super(message);
  }

  public RecordException(String message, Throwable cause) {
    super(message, cause);
  }
}
