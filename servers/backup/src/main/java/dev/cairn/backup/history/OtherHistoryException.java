package dev.cairn.backup.history;

/// PD has refused a claim: the log or catalog is no longer this cluster's to change.
public final class OtherHistoryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  OtherHistoryException(String reason) {
    super(reason);
  }
}
