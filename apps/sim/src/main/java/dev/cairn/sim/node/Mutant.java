package dev.cairn.sim.node;

import java.util.Locale;

/// A known bug, injected to show that the checkers detect it.
public enum Mutant {
  NONE("no injected bug"),
  ACK_BEFORE_QUORUM("a write is acknowledged before a quorum has it"),
  /// Leases last three election timeouts.
  LEASE_TOO_LONG("a leader's lease outlasts the election timeout"),
  /// Heartbeats announce a lease of 1 ms.
  LEASE_NOT_AWAITED("followers vote as soon as their connection to the leader breaks"),
  OWN_TIMEOUT_ONLY("a voter waits only for its own election timeout, not for the leader's lease"),

  VOTE_NOT_PERSISTED("votes are not persisted"),
  APPLIED_AHEAD_OF_DATA("a crash keeps the applied index but loses the applied data"),
  SNAPSHOT_WITHOUT_TAIL("snapshot files lack their last key"),
  STALE_READ_AFTER_TRANSFER("lease reads continue after a leader transfer"),
  TSO_RESET("a new PD leader ignores the persisted TSO bound"),
  /// The flush thread does not flush the engine.
  CHILD_BEFORE_DATA("a split that cannot be replayed takes effect before it is durable"),
  SPLIT_NOT_REPLAYED("a start deletes the new Regions' logs instead of replaying their split"),
  MERGE_WITHOUT_TAIL("a merge loses the last key of the source Region"),
  INGEST_WITHOUT_FILE("a follower applies an ingest entry although it lacks the file"),
  EPOCH_NOT_CHECKED("writes are applied without an epoch check"),
  TOMBSTONE_FORGOTTEN("a destroyed peer leaves no tombstone"),
  /// Every store always appears alive.
  NEVER_WAKES("a hibernated Region does not wake up when its leader's store dies"),
  ETCD_WITHOUT_LEASE("PD followers serve etcd reads from their local state"),
  ETCD_BEFORE_QUORUM("PD acknowledges an etcd write before a quorum has it"),
  WATCH_FORGETS("an etcd watch ignores its start revision"),
  /// The lease clock runs three times too fast.
  ETCD_LEASE_SHORT("etcd leases expire early"),
  PENDING_HIDDEN("Region heartbeats omit pending peers"),
  /// PD's scheduling clock is frozen.
  NEVER_GIVEN_UP("PD never times out an operator or marks a store down"),
  COMMIT_TOO_EARLY("commit_ts is start_ts + 1 instead of a fresh timestamp", true),
  LOCK_SKIPPED("reads ignore locks", true),
  READS_UNKNOWN("reads do not update max_ts for async commit and 1PC", true),
  GUARD_NOT_ASKED("follower reads skip the leader's max_ts update and memory lock check", true),
  PAST_NOT_OVER("the resolved ts ignores locks and runs ahead of pending commits", true),
  ROLLBACK_LOST("rollbacks write no record, so late prewrites succeed", true),
  READ_WITHOUT_LOCK("pessimistic transactions do not lock the keys they read", true),
  LOCKS_LEFT_BEHIND("a leader transfer loses in-memory pessimistic locks", true),
  /// A new leader gets timestamp 1 in place of PD's, and existing write records are not indexed.
  PAST_FORGOTTEN("a new leader does not sync max_ts and ignores earlier writes", true),
  RECORDS_MISSED("the newest-record index misses every other write record", true),
  LOCKS_MISSED("the locked-key index misses every other lock", true),
  /// A snapshot read is confirmed when the snapshot is taken, not after the read.
  CONFIRM_BEFORE_READ("a read succeeds although its peer was destroyed meanwhile", true),
  SAFE_POINT_IGNORED("requests below the GC safe point are served", true),
  /// Undetermined writes get StaleCommand.
  UNDETERMINED_AS_STALE("a commit that may still take effect is reported as failed", true),
  /// A leader sends no TimeoutNow until it has itself applied the last configuration change.
  TRANSFER_WAITS_FOR_LEADER("a leader with a pending configuration change refuses to transfer"),
  FLUSH_ANSWERS_EARLY("a force flush succeeds with the flush that was already running"),
  CHECKPOINT_AHEAD_OF_DATA("a flush takes its own timestamp for its checkpoint, ignoring locks"),
  NO_INITIAL_SCAN("a new leader's log backup omits what was written before it subscribed"),
  SAGA_NOT_FENCED("a saga coordinator writes progress after its run was taken over"),
  EARLY_CANCEL_FORGOTTEN("a cancel that arrives before its try is not recorded"),
  SAGA_WITHOUT_BARRIER("saga participants do not detect repeated calls"),
  FEED_VALUE_LOST("a change feed loses the long value of a prewrite that overlaps its scan"),
  FEED_RESOLVED_EARLY("a change feed's resolved ts ignores max_ts and in-memory locks"),
  FEED_ROLLBACK_LOST("a change feed omits a rollback at another transaction's commit ts"),
  LOCK_NOT_GUARDED("a lock holder checks its lease by its own clock only"),
  RECEIPT_LOST("a function call is applied without its receipt"),
  READS_UNCHECKED("a function call is applied although what it read has changed"),
  BREAK_AFTER_EFFECT("a break in history is recorded only after its effect"),
  BREAK_ENDS_EARLY("a break in history ends before its effect"),
  BREAKS_FORGOTTEN("a new PD leader forgets the breaks in history"),
  ABANDONED_BREAK_DROPPED("PD drops a break whose store is silent, instead of ending it"),
  LOG_IGNORES_BREAKS("the log backup ignores the breaks in history"),
  READS_NOT_VALIDATED("serializable transactions validate no reads, which allows write skew"),
  RANGES_NOT_VALIDATED("only the keys that a scan has found are validated, which allows phantoms"),
  SHED_BUT_APPLIED("a store runs a prewrite that it has refused as overload", true),
  CLEANUP_UNCHECKED(
      "an older client's cleanup rolls back an async commit that has succeeded", true);

  private final String description;
  private final boolean needsTransactions;

  Mutant(String description) {
    this(description, false);
  }

  Mutant(String description, boolean needsTransactions) {
    this.description = description;
    this.needsTransactions = needsTransactions;
  }

  /// Whether only the transactional workload can detect it.
  public boolean needsTransactions() {
    return needsTransactions;
  }

  /// Whether only the backup workload can detect it.
  public boolean needsBackup() {
    return this == FLUSH_ANSWERS_EARLY
        || this == CHECKPOINT_AHEAD_OF_DATA
        || this == NO_INITIAL_SCAN
        || this == LOG_IGNORES_BREAKS;
  }

  /// Whether only the feed workload can detect it.
  public boolean needsFeeds() {
    return this == FEED_VALUE_LOST
        || this == FEED_RESOLVED_EARLY
        || this == FEED_ROLLBACK_LOST
        || this == BREAK_AFTER_EFFECT
        || this == BREAK_ENDS_EARLY
        || this == BREAKS_FORGOTTEN
        || this == ABANDONED_BREAK_DROPPED;
  }

  /// Whether only the saga workload can detect it.
  public boolean needsSagas() {
    return this == SAGA_NOT_FENCED
        || this == EARLY_CANCEL_FORGOTTEN
        || this == SAGA_WITHOUT_BARRIER;
  }

  /// The description that `cairn sim --list` prints.
  public String description() {
    return description;
  }

  /// The name on the command line, such as `lease-too-long`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
