package dev.cairn.tools.check;

import java.util.List;
import java.util.Locale;

/// One finding of the consistency check.
///
/// @param region the affected Region; 0 if not specific to one
/// @param store the affected store; 0 if not specific to one
/// @param description a one-line description
record Problem(Kind kind, long region, long store, String description, List<String> details) {
  private static final String TRANSIENT_ADVICE =
      "This normally resolves within a few minutes. If it persists, check the store's log.";
  private static final String BUG_ADVICE =
      "This indicates a bug. Keep the logs of PD and of these stores, and report it.";

  /// The kinds of problem, each with advice. Their names appear in JSON output.
  enum Kind {
    STORE_SILENT(
        "Start the store, or find out from its log why it does not respond, and check again."),
    STORE_UNKNOWN("A Region has a peer on a store that PD does not know. " + BUG_ADVICE),
    PD_GAP(
        "Wait up to a minute for the leaders of this range to report to PD. If the gap persists,"
            + " its Regions have no leader: start the stores that hold them."),
    PD_OVERLAP(BUG_ADVICE),
    NO_LEADER(
        "Start the stores that hold its other peers; a majority of voters must be up. If they are"
            + " permanently lost, see 'cairn ctl unsafe-recovery --help'."),
    TWO_LEADERS(
        "This is harmless for a moment, until the old leader learns of the new term. If it"
            + " persists: "
            + BUG_ADVICE),
    PD_OLD_LEADER(TRANSIENT_ADVICE),
    LEADERS_OVERLAP("Two leaders serve the same keys. " + BUG_ADVICE),
    LEADERS_GAP("No leader serves these keys. " + BUG_ADVICE),
    PEER_MISSING(TRANSIENT_ADVICE),
    PEER_WITHOUT_DATA(
        "The peer is waiting for a snapshot from the leader. If this persists, check the logs of"
            + " both stores."),
    PEER_NOT_AT_WORK(
        "Restart the store. If the peer still does not run, report it with the store's log."),
    PEER_OTHER(TRANSIENT_ADVICE),
    PEER_UNSETTLED(TRANSIENT_ADVICE),
    PEER_BEHIND(
        "The peer is behind in applying the log. If it does not catch up, check its store's log."),
    PD_BEHIND(
        "PD has not received the latest change yet. Leaders report at least once a minute; if"
            + " this persists, check that the leader's store can reach PD."),
    PEER_DIFFERENT("A peer and PD have different metadata for the same epoch. " + BUG_ADVICE),
    ORPHAN(
        "The store holds a stale peer. A removed peer checks with PD and destroys itself within a"
            + " few minutes; if it persists, check the store's log."),
    DATA_DIFFERS(
        "One replica has different data, so reads depend on which peer leads. Keep the disk of"
            + " the differing store for analysis, and let PD rebuild the replica: stop that"
            + " store, start it with an empty data directory, and delete the old store ID from"
            + " PD. Then check again."),
    DATA_NOT_COMPARED(
        "It is unknown whether the replicas match. Check again when these peers have caught up."),
    RECORDS_DAMAGED(
        "Write these keys again, or run this command with --repair, which removes the records that"
            + " cannot be decoded and deletes the keys whose value is lost. It does not delete a key"
            + " while that is locked. An earlier backup may have the values; see \"A key cannot be"
            + " read\" in docs/operate/recovery.md."),
    RECORDS_NOT_CHECKED(
        "It is unknown whether its keys can be read. Remove the cause, and check again.");

    private final String advice;

    Kind(String advice) {
      this.advice = advice;
    }

    String advice() {
      return advice;
    }

    /// The name in JSON output, such as `data-differs`.
    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  Problem {
    details = List.copyOf(details);
  }

  Problem(Kind kind, long region, long store, String description) {
    this(kind, region, store, description, List.of());
  }

  /// Identifies the same problem across scans.
  record Identity(Kind kind, long region, long store) {}

  Identity identity() {
    return new Identity(kind, region, store);
  }
}
