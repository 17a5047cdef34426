package dev.cairn.testkit.architecture.broken.outside.base.env;

/// May: it is where the outside comes in.
final class Port {
  private Port() {}

  static long nanos() {
    return System.nanoTime();
  }
}
