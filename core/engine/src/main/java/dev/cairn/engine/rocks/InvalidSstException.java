package dev.cairn.engine.rocks;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/// A file from outside is not an SST file that can be used. The message gives the reason, and the
/// caller adds the file's name. The engine is not affected.
public final class InvalidSstException extends CairnException {
  private static final long serialVersionUID = 1;

  InvalidSstException(String reason, @Nullable Throwable cause) {
    super(ErrorCode.REQUEST_FAILED, reason, cause);
  }
}
