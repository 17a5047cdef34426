package dev.cairn.engine.replicated;

import org.jspecify.annotations.Nullable;

/// Which replicas may serve a read, and under what condition.
public sealed interface ReadFrom {
  /// A leader read.
  record Leader() implements ReadFrom {
    /// The singleton.
    public static final Leader INSTANCE = new Leader();
  }

  /// A follower read: any replica, once it has applied up to the leader's read index.
  ///
  /// @param intent what the leader's [ReadGuard] must check first, or null for no check
  record AnyReplica(@Nullable ReadIntent intent) implements ReadFrom {}

  /// A stale read: any replica whose safe ts has reached `timestamp`, without contacting the
  /// leader. The reader can ignore locks, since none of them will commit at or before `timestamp`.
  record Stale(long timestamp) implements ReadFrom {}
}
