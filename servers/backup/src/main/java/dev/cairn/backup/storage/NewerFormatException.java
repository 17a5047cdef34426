package dev.cairn.backup.storage;

import org.jspecify.annotations.Nullable;

/// An object is intact, but in a format that this release does not know. That is not damage:
/// nothing of its backup may be deleted or replaced.
public final class NewerFormatException extends StorageException {
  private static final long serialVersionUID = 1;

  public NewerFormatException(String problem, @Nullable Throwable cause) {
    super(problem + "; use a newer release of Cairn", cause);
  }

  /// @param where names the object
  public static NewerFormatException ofVersion(String where, long found, int known) {
    return new NewerFormatException(
        "%s has backup format version %d, but this release reads version %d"
            .formatted(where, found, known),
        null);
  }
}
