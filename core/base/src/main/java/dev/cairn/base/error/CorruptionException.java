package dev.cairn.base.error;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A file is corrupt. The process must stop without modifying anything further.
public final class CorruptionException extends CairnException {
  private static final long serialVersionUID = 1;

  /// Reports the file, the byte offset and what was found there.
  public CorruptionException(Path file, long offset, String found) {
    this(file, offset, found, null);
  }

  /// The same, with a cause.
  public CorruptionException(Path file, long offset, String found, @Nullable Throwable cause) {
    super(ErrorCode.FILE_CORRUPT, file + " is corrupt at offset " + offset + ": " + found, cause);
  }
}
