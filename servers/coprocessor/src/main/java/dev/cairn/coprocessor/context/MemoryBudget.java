package dev.cairn.coprocessor.context;

/// The memory that one request may hold.
public interface MemoryBudget {
  /// Accounts for `bytes` until they are released or the request ends. Throws an unchecked
  /// exception, which must reach the caller of the request, if they are not available.
  void reserve(long bytes);

  void release(long bytes);

  /// The most that can be reserved in all.
  default long limit() {
    return Long.MAX_VALUE;
  }
}
