package dev.cairn.server.feature.importer.download;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// A download or its ingest is refused, for the reason in the message.
final class RefusedException extends CairnException {
  private static final long serialVersionUID = 1;

  RefusedException(String reason) {
    super(ErrorCode.REQUEST_FAILED, reason);
  }

  /// Names the backup file that `cause` is about.
  RefusedException(String file, RuntimeException cause) {
    super(ErrorCode.REQUEST_FAILED, about(file, String.valueOf(cause.getMessage())), cause);
  }

  static String about(String file, String reason) {
    return "cannot restore " + Printable.of(file.getBytes(UTF_8)) + ": " + reason;
  }
}
