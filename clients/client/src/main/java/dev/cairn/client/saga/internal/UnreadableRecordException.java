package dev.cairn.client.saga.internal;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// A stored record is corrupt, or has an unknown format version.
public final class UnreadableRecordException extends CairnException {
  private static final long serialVersionUID = 1;

  UnreadableRecordException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }
}
