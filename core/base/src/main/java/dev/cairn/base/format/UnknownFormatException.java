package dev.cairn.base.format;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// Intact data in a format that this binary does not know.
public final class UnknownFormatException extends CairnException {
  private static final long serialVersionUID = 1;

  /// `what` names the data and its format, such as "Raft log entry of unknown kind 9".
  public UnknownFormatException(String what) {
    super(
        ErrorCode.DATA_VERSION_UNKNOWN,
        "%s: written by a newer version of Cairn; this binary supports format levels up to %s"
            .formatted(what, FormatLevel.SUPPORTED));
  }
}
