package dev.cairn.benchmarks.br;

/// A failure at which BR would stop.
public final class BrException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  BrException(String message) {
    super(message);
  }

  BrException(String message, Throwable cause) {
    super(message, cause);
  }
}
