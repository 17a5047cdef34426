package dev.cairn.coprocessor.context;

/// The memory of an object that is replaced now and then, such as a compiled pattern. It keeps the
/// largest size until the request ends. Not thread-safe.
public final class Reservation {
  private final MemoryBudget memory;
  private long reserved;

  public Reservation(MemoryBudget memory) {
    this.memory = memory;
  }

  /// Reserves what is missing to hold `bytes`.
  public void ensure(long bytes) {
    if (bytes > reserved) {
      memory.reserve(bytes - reserved);
      reserved = bytes;
    }
  }
}
