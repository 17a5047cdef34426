package dev.cairn.engine;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// A read needed a corrupt part of a data file, in an engine that tracks such files. The engine
/// still works, and other reads still return correct results, so the caller may give up its task
/// and continue.
///
/// As the cause of a write failure, it means that the engine works again once it is reopened.
public final class CorruptDataException extends CairnException {
  private static final long serialVersionUID = 1;

  private final String file;

  /// @param file the file's name, without its directory
  public CorruptDataException(String file, String message, Throwable cause) {
    super(ErrorCode.FILE_CORRUPT, message, cause);
    this.file = file;
  }

  /// The file's name, without its directory.
  public String file() {
    return file;
  }
}
