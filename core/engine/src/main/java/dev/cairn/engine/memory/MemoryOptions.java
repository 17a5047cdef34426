package dev.cairn.engine.memory;

/// The durability options of a [MemoryEngine].
///
/// @param hasWal whether writes are durable immediately, as with a write-ahead log, or on flush
/// @param flushAfterBytes the unflushed bytes that trigger an automatic flush; 0 disables it
public record MemoryOptions(boolean hasWal, long flushAfterBytes) {
  /// No write-ahead log and no automatic flush: a crash loses unflushed writes.
  public static final MemoryOptions WITHOUT_WAL = new MemoryOptions(false, 0);

  public MemoryOptions {
    if (flushAfterBytes < 0) {
      throw new IllegalArgumentException("flushAfterBytes is negative: " + flushAfterBytes);
    }
  }
}
