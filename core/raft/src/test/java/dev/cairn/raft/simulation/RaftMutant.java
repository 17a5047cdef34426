package dev.cairn.raft.simulation;

/// Deliberate application bugs (mutants), enabled to prove that the checker detects them.
enum RaftMutant {
  /// None.
  NONE,
  /// The vote is not persisted.
  FORGETS_VOTES,
  /// Messages are sent before the state they depend on is durable.
  ANSWERS_BEFORE_STORING,
  /// Leases last longer than voters respect them.
  LEASE_TOO_LONG,
  /// Leases are used even when the node disallows them.
  LEASE_NOT_ALLOWED,
  /// A leader serves reads without confirming its leadership.
  READS_WITHOUT_ASKING,
  /// Conf changes are applied or skipped at random.
  SKIPS_CHANGES,
  /// Entries are applied as soon as they are in the log.
  APPLIES_UNCOMMITTED
}
