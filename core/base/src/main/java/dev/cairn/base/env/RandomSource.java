package dev.cairn.base.env;

/// The source of random numbers. Thread-safe.
public interface RandomSource {
  /// A uniformly distributed long.
  long nextLong();

  /// A number from 0 (inclusive) to `bound` (exclusive, at least 1).
  int nextInt(int bound);
}
