package dev.cairn.backup.log;

/// A failure that retrying cannot repair, so the task is paused at once.
final class FatalTaskException extends RuntimeException {
  private static final long serialVersionUID = 1;

  FatalTaskException(String message) {
    super(message);
  }
}
