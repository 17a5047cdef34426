package dev.cairn.client.error;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// A write or commit may have taken effect, or still may. The client never retries such a call.
///
/// A transaction takes effect completely or not at all. A raw batch or range deletion may have
/// taken effect in part.

public final class UndeterminedException extends CairnException {
  private static final long serialVersionUID = 1;

  /// Creates an exception with this message and an optional cause.
  public UndeterminedException(String message, @Nullable Throwable cause) {
    super(ErrorCode.REQUEST_FAILED, message, cause);
  }
}
