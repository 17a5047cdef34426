package dev.cairn.engine.memory;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;

/// Maps an [IOException] to a [CairnException].
final class DiskFailures {
  private DiskFailures() {}

  static CairnException of(String action, IOException cause) {
    String message = String.valueOf(cause.getMessage());
    ErrorCode code =
        message.contains("No space left") ? ErrorCode.DISK_FULL : ErrorCode.DISK_FAILED;
    return new CairnException(code, "could not " + action + ": " + message, cause);
  }
}
