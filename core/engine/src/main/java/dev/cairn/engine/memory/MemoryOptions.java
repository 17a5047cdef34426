package dev.cairn.engine.memory;

/// The durability options of a [MemoryEngine].
///
/// @param walled whether writes are durable immediately, as with a write-ahead log, or on flush
/// @param flushAfterBytes the unflushed bytes that trigger an automatic flush; 0 disables it
public record MemoryOptions(boolean walled, long flushAfterBytes) {
  /// No write-ahead log and no automatic flush: a crash loses unflushed writes.
  public static final MemoryOptions UNWALLED = new MemoryOptions(false, 0);

  /// Every write is durable immediately.
  public static final MemoryOptions WALLED = new MemoryOptions(true, 0);

  public MemoryOptions {
    if (flushAfterBytes < 0) {
      throw new IllegalArgumentException("flushAfterBytes is negative: " + flushAfterBytes);
    }
  }
}
