package dev.cairn.spring;

/// The kind of Cairn transaction that a writing `@Transactional` method gets.
public enum TransactionMode {
  /// Reads and writes lock their keys.
  PESSIMISTIC,
  /// Only `getForUpdate` locks. The commit conflicts if a written key has changed.
  OPTIMISTIC,
  /// Like [#OPTIMISTIC], and the commit also conflicts if a key or range that was read has changed.
  SERIALIZABLE
}
