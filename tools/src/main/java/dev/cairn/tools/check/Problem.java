package dev.cairn.tools.check;

import java.util.List;
import java.util.Locale;

/// Something that is not as it should be.
///
/// @param kind what it is
/// @param region the Region it is about, 0 if it is about none alone
/// @param store the store it is about, 0 if it is about none alone
/// @param what it, in a sentence
/// @param details more lines
record Problem(Kind kind, long region, long store, String what, List<String> details) {
  private static final String BY_ITSELF =
      "This mends itself within some minutes. If it is still there then, look into the log of the"
          + " store.";
  private static final String BUG =
      "This must not happen. Keep the logs of PD and of the stores named, and report it.";

  /// What can be wrong, and what to do about it.
  enum Kind {
    STORE_SILENT("Start the store, or see in its log why it does not answer, and check again."),
    STORE_UNKNOWN("A Region has a peer on a store that PD does not know. " + BUG),
    PD_GAP(
        "Wait until the leaders of the Regions there have reported to PD (a minute at most). If the"
            + " gap stays, the Regions there have no leader: start the stores that hold them."),
    PD_OVERLAP(BUG),
    NO_LEADER(
        "Start the stores that hold its other peers: most of the voters must be there. If they are"
            + " lost for good, see 'cairn ctl unsafe-recovery --help'."),
    TWO_LEADERS(
        "For a moment this is harmless: the older leader does not know yet. If it lasts: " + BUG),
    PD_OLD_LEADER(BY_ITSELF),
    LEADERS_OVERLAP("Two leaders answer for the same keys. " + BUG),
    LEADERS_GAP("No leader answers for these keys. " + BUG),
    PEER_MISSING(BY_ITSELF),
    PEER_WITHOUT_DATA(
        "It waits for a snapshot of the leader's. If that lasts, look into the logs of both"
            + " stores."),
    PEER_NOT_AT_WORK(
        "Restart the store. If the peer is still not at work then, report it with the store's"
            + " log."),
    PEER_OTHER(BY_ITSELF),
    PEER_UNSETTLED(BY_ITSELF),
    PEER_BEHIND(
        "The peer has not applied yet what the others have. If it does not catch up, look into the"
            + " log of its store."),
    PD_BEHIND(
        "PD has not heard yet of the newest change. Leaders report at least once a minute; if it"
            + " stays, see whether the leader's store reaches PD."),
    PEER_DIFFERENT("A peer and PD describe the same epoch differently. " + BUG),
    ORPHAN(
        "The store holds data that PD does not count on. A peer that was removed asks PD and goes,"
            + " within some minutes; if it stays, look into the log of the store."),
    DATA_DIFFERS(
        "One replica holds other data than the others: reads would depend on who leads. Keep the"
            + " disk of the store whose replica stands alone for study, and let PD make the replica"
            + " anew: stop that store, give it an empty data directory, start it, and remove the"
            + " old store's id from PD. Check again afterwards."),
    DATA_NOT_COMPARED(
        "The replicas may be equal or not. Check again when the peers named have caught up.");

    private final String advice;

    Kind(String advice) {
      this.advice = advice;
    }

    /// What to do.
    String advice() {
      return advice;
    }

    /// As JSON has it: `data-differs`.
    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  Problem {
    details = List.copyOf(details);
  }

  Problem(Kind kind, long region, long store, String what) {
    this(kind, region, store, what, List.of());
  }

  /// What makes two findings the same problem.
  record Identity(Kind kind, long region, long store) {}

  Identity identity() {
    return new Identity(kind, region, store);
  }
}
