package dev.cairn.it.cluster;

import org.jspecify.annotations.Nullable;

/// A step of a test got a routing error or timed out. [PauseMonitor] may repeat it.
public final class TransientException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TransientException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
