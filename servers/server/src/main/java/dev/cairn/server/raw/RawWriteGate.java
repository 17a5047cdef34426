package dev.cairn.server.raw;

/// May delay the raw writes of a Region, after they have reserved their memory. Thread-safe.
public interface RawWriteGate {
  /// Delays nothing.
  RawWriteGate OPEN = (_, write) -> write.run();

  /// Runs `write` once, now or later.
  void submit(long region, Runnable write);
}
