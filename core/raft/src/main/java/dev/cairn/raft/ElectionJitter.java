package dev.cairn.raft;

/// Randomizes election timeouts so that peers do not campaign at the same time. It is the
/// algorithm's only source of randomness.
@FunctionalInterface
public interface ElectionJitter {
  /// A number in `[fromTicks, toTicks)`, `fromTicks < toTicks`.
  int pick(int fromTicks, int toTicks);
}
