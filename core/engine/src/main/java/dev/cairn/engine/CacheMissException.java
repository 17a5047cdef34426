package dev.cairn.engine;

/// A read through [Engine#cached] needs disk I/O. Retry it on a thread that may block.
public final class CacheMissException extends RuntimeException {
  /// Has no stack trace, since a miss is routine.
  public CacheMissException() {
    super("the read needs the disk", null, false, false);
  }
}
