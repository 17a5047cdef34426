package dev.cairn.engine.replicated;

import org.jspecify.annotations.Nullable;

/// A check on the leader before a follower read, because the leader's store may hold state that is
/// not in the log yet, such as in-memory locks. Thread-safe; never blocks.
public interface ReadGuard {
  /// Allows every read.
  ReadGuard OPEN = (_, _) -> null;

  /// Checks a follower read of `region`. Returns null to allow it, or an encoded reason that
  /// reaches the reader in [RegionError.ReadHeld].
  byte @Nullable [] obstacle(Region region, ReadIntent intent);
}
