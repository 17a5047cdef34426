package dev.cairn.sim.run;

import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.node.Violation;
import java.util.EnumSet;
import java.util.Set;

/// An invariant that may catch a mutant.
enum Detector {
  LINEARIZABLE("registers are linearizable"),
  LEASES("leases never overlap"),
  ONE_LEADER("one leader per term"),
  VOTE_STORED("a granted vote is in the Raft log"),
  EQUAL_DATA("equal data at equal applied index"),
  TOMBSTONE("a destroyed peer leaves a tombstone"),
  CONVERGENCE("once faults stop, the cluster converges"),
  SERVES_DURING_HANG("a Region with a healthy quorum serves while a disk hangs"),
  SET("a set holds exactly the added elements"),
  COUNTER("a counter counts every addition once"),
  TIMESTAMPS_INCREASE("timestamps increase"),
  TIMESTAMPS_UNIQUE("timestamps are unique"),
  REVISION_ONCE("a revision is assigned once"),
  WATCH_COMPLETE("a watch misses no change"),
  ETCD_LEASE("a lease never expires early"),
  PROMOTION("PD promotes only peers that have data"),
  OPERATOR_ENDS("every operator ends"),
  BANK("the bank total is constant and no balance is negative"),
  APPEND_ORDER("reads agree on the order of appends"),
  OLDER_CLIENT("an older client reads every acknowledged commit, whole"),
  NO_CYCLE("transactions have no dependency cycle"),
  NO_ABORTED_READ("no aborted reads"),
  REPORTED_EFFECT("a call under overload has the effect that it reports"),
  LOCKS_KEPT("a transaction that holds its locks can commit"),
  FLUSHED("after a force flush, earlier writes are in external storage"),
  RESTORED("the restored state equals the history"),
  SAGA_ATOMIC("a run ends all done or all compensated"),
  FEED_REPLAY("replaying a feed equals the history"),
  FEED_RESOLVED("no commit arrives below a resolved ts"),
  FEED_SETTLED("a prewrite is settled before a resolved ts passes it"),
  BREAK_NOTICED("a watch does not pass a break that it has missed"),
  BREAK_REAL("a watch fails only at a break, and names its cause"),
  LOCK_EXCLUSIVE("lock holders write one at a time, in the order of their tokens"),
  RECEIPT("a repeated call returns its first result"),

  // A store's own checks stop it. Their messages tell them from any other crash.
  FLUSH_CHECK(Detector.STORE_FAILURE, "the engine has lost flushed data"),
  COMMIT_INDEX_CHECK(Detector.STORE_FAILURE, "commit index is past the end of the log"),
  RECORD_INDEX_CHECK(Detector.STORE_FAILURE, "the newest-record index misses a write record");

  static final String STORE_FAILURE = "a store fails only after an injected fault";

  private final String invariant;
  private final String message;

  Detector(String invariant) {
    this(invariant, "");
  }

  Detector(String invariant, String message) {
    this.invariant = invariant;
    this.message = message;
  }

  /// Whether this violation is by one of the invariants that may catch the mutant.
  static boolean detects(Mutant mutant, Violation violation) {
    // An isolation anomaly starts with its class, such as "G2: ".
    var name = violation.invariant().replaceFirst("^G[^ ]+: ", "");
    return of(mutant).stream()
        .anyMatch(
            one -> one.invariant.equals(name) && violation.description().contains(one.message));
  }

  /// The invariants that may catch a mutant.
  static Set<Detector> of(Mutant mutant) {
    return switch (mutant) {
      case NONE -> throw new IllegalArgumentException("NONE is not a mutant");
      case ACK_BEFORE_QUORUM, STALE_READ_AFTER_TRANSFER, ETCD_WITHOUT_LEASE ->
          EnumSet.of(LINEARIZABLE);
      case LEASE_TOO_LONG, LEASE_NOT_AWAITED, OWN_TIMEOUT_ONLY -> EnumSet.of(LEASES);
      case VOTE_NOT_PERSISTED -> EnumSet.of(VOTE_STORED);
      case APPLIED_AHEAD_OF_DATA, SNAPSHOT_WITHOUT_TAIL, INGEST_WITHOUT_FILE, EPOCH_NOT_CHECKED ->
          EnumSet.of(EQUAL_DATA);
      case TSO_RESET -> EnumSet.of(TIMESTAMPS_INCREASE, TIMESTAMPS_UNIQUE);
      case CHILD_BEFORE_DATA -> EnumSet.of(FLUSH_CHECK);
      case SPLIT_NOT_REPLAYED -> EnumSet.of(COMMIT_INDEX_CHECK, ONE_LEADER);
      case MERGE_WITHOUT_TAIL -> EnumSet.of(SET);
      case TOMBSTONE_FORGOTTEN -> EnumSet.of(TOMBSTONE);
      case NEVER_WAKES -> EnumSet.of(CONVERGENCE);
      case ETCD_BEFORE_QUORUM -> EnumSet.of(LINEARIZABLE, REVISION_ONCE);
      case WATCH_FORGETS -> EnumSet.of(WATCH_COMPLETE);
      case ETCD_LEASE_SHORT -> EnumSet.of(ETCD_LEASE);
      case PENDING_HIDDEN -> EnumSet.of(PROMOTION);
      case NEVER_GIVEN_UP -> EnumSet.of(OPERATOR_ENDS);
      case COMMIT_TOO_EARLY,
          LOCK_SKIPPED,
          READS_UNKNOWN,
          PAST_NOT_OVER,
          ROLLBACK_LOST,
          RECORDS_MISSED,
          LOCKS_MISSED,
          CONFIRM_BEFORE_READ,
          SAFE_POINT_IGNORED ->
          EnumSet.of(BANK);
      case GUARD_NOT_ASKED -> EnumSet.of(BANK, APPEND_ORDER);
      case READ_WITHOUT_LOCK, READS_NOT_VALIDATED, RANGES_NOT_VALIDATED -> EnumSet.of(NO_CYCLE);
      case LOCKS_LEFT_BEHIND -> EnumSet.of(LOCKS_KEPT);
      case PAST_FORGOTTEN -> EnumSet.of(RECORD_INDEX_CHECK);
      case UNDETERMINED_AS_STALE -> EnumSet.of(NO_ABORTED_READ);
      case TRANSFER_WAITS_FOR_LEADER -> EnumSet.of(SERVES_DURING_HANG);
      case FLUSH_ANSWERS_EARLY -> EnumSet.of(FLUSHED);
      case CHECKPOINT_AHEAD_OF_DATA, LOG_IGNORES_BREAKS -> EnumSet.of(RESTORED);
      case NO_INITIAL_SCAN -> EnumSet.of(FLUSHED, RESTORED);
      case SAGA_NOT_FENCED, EARLY_CANCEL_FORGOTTEN, SAGA_WITHOUT_BARRIER -> EnumSet.of(SAGA_ATOMIC);
      case FEED_VALUE_LOST -> EnumSet.of(FEED_REPLAY);
      case FEED_RESOLVED_EARLY -> EnumSet.of(FEED_RESOLVED);
      case FEED_ROLLBACK_LOST -> EnumSet.of(FEED_SETTLED);
      case BREAK_AFTER_EFFECT, BREAKS_FORGOTTEN, ABANDONED_BREAK_DROPPED ->
          EnumSet.of(BREAK_NOTICED);
      case BREAK_ENDS_EARLY -> EnumSet.of(BREAK_NOTICED, BREAK_REAL);
      case LOCK_NOT_GUARDED -> EnumSet.of(LOCK_EXCLUSIVE);
      case SHED_BUT_APPLIED -> EnumSet.of(REPORTED_EFFECT);
      case CLEANUP_UNCHECKED -> EnumSet.of(OLDER_CLIENT);
      case RECEIPT_LOST -> EnumSet.of(RECEIPT);
      case READS_UNCHECKED -> EnumSet.of(COUNTER);
    };
  }
}
