package dev.cairn.testkit.architecture.broken.environment.base.env;

/// Uses the system clock, which `base.env` may.
final class SystemAdapter {
  private SystemAdapter() {}

  static long nanos() {
    return System.nanoTime();
  }
}
