package dev.cairn.sim.node;

import java.util.Arrays;
import java.util.Locale;

/// A known mistake, made on purpose to prove that the checkers see it.
public enum Mutation {
  /// No mistake.
  NONE("no mistake"),
  /// The door answers a write as soon as the leader has taken it.
  ACK_BEFORE_QUORUM("a write is acknowledged before a quorum has it"),
  /// Leases run for three election timeouts.
  LEASE_TOO_LONG("a leader's lease outlives the promise of its voters"),
  /// Hard states are stored without the vote.
  VOTE_NOT_PERSISTED("a vote is forgotten in a crash"),
  /// A crash leaves the newest applied index over older data.
  APPLIED_AHEAD_OF_DATA("the applied index survives a crash that its data does not"),
  /// The last pairs of a snapshot's files are missing.
  SNAPSHOT_WITHOUT_TAIL("a snapshot lacks its last pairs"),
  /// The door goes on reading on a lease that was given up with the leadership.
  STALE_READ_AFTER_TRANSFER("reads go on under a lease that a transfer has ended"),
  /// PD forgets in a crash how far timestamps may have gone.
  TSO_RESET("PD's clock is all that timestamps begin from after a crash"),
  /// Nothing is flushed when a Region is divided.
  CHILD_BEFORE_DATA("a new Region serves before it is durable that the old one was divided"),
  /// The target of a merge lacks what the source wrote last.
  MERGE_WITHOUT_TAIL("a merge loses the end of the source's data on one store"),
  /// Entries are applied under whatever epoch is in force.
  EPOCH_NOT_CHECKED("writes are applied whatever has become of the Region since"),
  /// A store forgets whom it has removed.
  TOMBSTONE_FORGOTTEN("no tombstone is kept of a peer that was removed"),
  /// All stores seem alive for ever.
  NEVER_WAKES("a Region that rests does not wake when its leader's store is gone"),
  /// Any member of PD answers clients of etcd from what it has applied.
  ETCD_WITHOUT_LEASE("a member of PD answers clients of etcd though another one may lead"),
  /// Clients of etcd are answered when PD's leader has taken a change.
  ETCD_BEFORE_QUORUM("PD answers a change of etcd's map before its members have it"),
  /// Watches begin with what happens next, wherever they are told to.
  WATCH_FORGETS("a watch that is opened anew forgets what happened meanwhile"),
  /// The clock by which leases of etcd end runs three times as fast.
  ETCD_LEASE_SHORT("a lease of etcd's API ends before its time"),
  /// Nobody tells PD which replicas have yet to get their data.
  PENDING_HIDDEN("PD takes replicas that have no data yet for complete"),
  /// PD's clock for stores and operators stands still.
  NEVER_GIVEN_UP("PD gives up neither operators nor stores"),
  /// Commits carry the first timestamp that stores accept, not a new one.
  COMMIT_TOO_EARLY("a transaction is committed before others looked at its keys", true),
  /// Readers take what is committed, whoever is about to commit.
  LOCK_SKIPPED("a reader does not wait for a lock that is in its way", true),
  /// Nobody hears at which timestamps keys were read.
  READS_UNKNOWN("a store commits by itself, earlier than its keys were read", true),
  /// Replicas are read without a word to the leader's store.
  GUARD_NOT_ASKED("a replica is read while its leader commits by itself, earlier than that", true),
  /// Whoever tells up to when Regions are complete has not looked at locks.
  PAST_NOT_OVER("a replica is read as of a time before which there are commits to come", true),
  /// Rollbacks leave no record.
  ROLLBACK_LOST("no word is left of a rollback for requests that come late", true),
  /// Transactions that ought to lock what they read only look at it.
  READ_WITHOUT_LOCK("transactions rest on what they have read but not locked", true),
  /// Leaders go without writing down the locks that only they know.
  LOCKS_LEFT_BEHIND("a leader hands over, and its transactions lose their locks", true),
  /// Stores take the first of all timestamps for PD's when they begin to lead.
  PAST_FORGOTTEN("a new leader believes that its keys were neither read nor written before", true),
  /// Every other record that comes into the engine is not noted as its key's newest.
  RECORDS_MISSED("a store takes an older record of a key for the newest", true),
  /// Every other lock that comes into the engine is not noted.
  LOCKS_MISSED("a store takes a key for free that is locked", true),
  /// A read from a snapshot is confirmed when the snapshot is taken.
  CONFIRM_BEFORE_READ("a read is answered although its replica was removed meanwhile", true),
  /// Stores do not check the GC safe point.
  SAFE_POINT_IGNORED("requests below the GC safe point are served", true),
  /// Undetermined writes get StaleCommand.
  UNDETERMINED_AS_STALE("a commit that may still take effect is reported as failed", true),
  /// A leader sends no TimeoutNow until it has itself applied the last configuration change.
  TRANSFER_WAITS_FOR_LEADER("a leader with a pending configuration change refuses to transfer");

  private final String mistake;
  private final boolean ofTransactions;

  Mutation(String mistake) {
    this(mistake, false);
  }

  Mutation(String mistake, boolean ofTransactions) {
    this.mistake = mistake;
    this.ofTransactions = ofTransactions;
  }

  /// Whether only transactions can notice it.
  public boolean isOfTransactions() {
    return ofTransactions;
  }

  /// What goes wrong, in words.
  public String mistake() {
    return mistake;
  }

  /// As people write it: `lease-too-long`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The mistake of that label; throws [IllegalArgumentException] with the known ones.
  public static Mutation of(String label) {
    for (var mutation : values()) {
      if (mutation.label().equals(label)) {
        return mutation;
      }
    }
    throw new IllegalArgumentException(
        "no mistake is called '"
            + label
            + "'; there are "
            + String.join(", ", Arrays.stream(values()).map(Mutation::label).toList()));
  }
}
