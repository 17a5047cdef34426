package dev.cairn.backup.storage;

/// An object was read, but its content is damaged or cannot be restored. A retry does not help.
public final class UnusableDataException extends StorageException {
  private static final long serialVersionUID = 1;

  public UnusableDataException(String message) {
    super(message);
  }

  public UnusableDataException(String message, Throwable cause) {
    super(message, cause);
  }
}
