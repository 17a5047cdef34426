package dev.cairn.server.corruption;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// The store must be closed and started again to remove a corrupt file that no Region uses any
/// more.
public final class ReopenRequiredException extends CairnException {
  private static final long serialVersionUID = 1;

  private final String file;

  ReopenRequiredException(String file) {
    super(ErrorCode.REQUEST_FAILED, "the store must restart to remove the corrupt file " + file);
    this.file = file;
  }

  /// The file's name, without its directory.
  public String file() {
    return file;
  }
}
