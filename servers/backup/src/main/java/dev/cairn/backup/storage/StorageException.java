package dev.cairn.backup.storage;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// External storage failed, or holds something that cannot be used. The message has no secrets.
public sealed class StorageException extends CairnException
    permits NewerFormatException, StorageUnavailableException, UnusableDataException {
  private static final long serialVersionUID = 1;

  public StorageException(String message) {
    this(message, null);
  }

  public StorageException(String message, @Nullable Throwable cause) {
    super(ErrorCode.REQUEST_FAILED, message, cause);
  }
}
