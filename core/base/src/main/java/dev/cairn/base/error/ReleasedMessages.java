package dev.cairn.base.error;

/// The parts of a server's messages that Cairn's programs match. Releases up to 0.3 send or store
/// no typed cause with them and match them too, so they must not change. Give a new cause a type, a
/// protobuf field or a trailer instead.
public final class ReleasedMessages {
  /// Ends the error of a change feed that may lack changes. The typed cause is `cairn_gap`.
  public static final String FEED_GAP = "; start again with a snapshot";

  /// In the refusal of a read or a change feed at a timestamp that GC has passed.
  public static final String BELOW_SAFE_POINT = " is below the GC safe point";

  /// The whole refusal of a subscription to raw keys by a store that cannot serve one.
  public static final String NO_RAW_FEED =
      "raw keys have no history, so they have no change feed; use transactional keys";

  /// The error of a force flush while the task is paused. The typed cause is `cairn_idle`.
  public static final String LOG_TASK_PAUSED = "the log backup task is paused";

  /// The same for a task that is stopped during the flush.
  public static final String LOG_TASK_STOPPED = "the log backup task was stopped";

  /// Ends PD's error for a store whose tombstone was purged. The typed cause is a trailer.
  public static final String STORE_PURGED = ": removed (tombstone)";

  /// Starts the HTTP response of a PD member that has not passed the request on to a leader. The
  /// typed cause is a header.
  public static final String NO_PD_LEADER = "no leader:";

  /// In the error for a transaction without a keyspace at a store of API V2.
  public static final String API_V1_KEYS = "from clients of API V1";

  /// The stored error of a log backup task that was recovered from saved metadata.
  public static final String CREDENTIALS_MISSING =
      "saved metadata has no storage credentials; give them with `cairn log resume --storage URL`";

  /// Starts the Region error of a write that Raft did not accept, as during a leader transfer.
  public static final String PROPOSAL_DROPPED = "Raft ProposalDropped";

  /// The message by which a search of the log files finds slow requests.
  public static final String SLOW_REQUEST = "slow request";

  private ReleasedMessages() {}
}
