package dev.cairn.coprocessor.context;

/// The memory that one request may hold.
public interface MemoryBudget {
  /// A buffer for an input below this size need not be counted: a thread has only a few at a time.
  int TEMPORARY_BYTES_MIN = 4096;

  /// Accounts for `bytes` until they are released or the request ends. Throws an unchecked
  /// exception, which must reach the caller of the request, if they are not available.
  void reserve(long bytes);

  void release(long bytes);

  /// Accounts for memory that is garbage once the current row is done. It counts towards the
  /// request's peak. Call it before the allocation.
  default void countTemporary(long bytes) {
    reserve(bytes);
    release(bytes);
  }

  /// The most that can be reserved in all.
  default long limit() {
    return Long.MAX_VALUE;
  }
}
