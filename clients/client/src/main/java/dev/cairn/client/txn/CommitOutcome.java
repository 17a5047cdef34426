package dev.cairn.client.txn;

/// The outcome of a commit.
public sealed interface CommitOutcome {
  /// All writes are visible to reads at or after `commitTs`.
  record Committed(long commitTs) implements CommitOutcome {}

  /// No write is or will become visible; the transaction can be retried from the start.
  record RolledBack(String why) implements CommitOutcome {}

  /// The outcome could not be determined in time. Either all writes take effect or none do.
  record Undetermined(String why) implements CommitOutcome {}
}
