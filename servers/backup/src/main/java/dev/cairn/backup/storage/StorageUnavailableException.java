package dev.cairn.backup.storage;

/// A server that has answered before is failing or overloaded. This says nothing about the data,
/// and a later call may succeed.
public final class StorageUnavailableException extends StorageException {
  private static final long serialVersionUID = 1;

  StorageUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
