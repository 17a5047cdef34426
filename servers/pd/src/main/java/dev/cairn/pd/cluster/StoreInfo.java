package dev.cairn.pd.cluster;

import java.time.Duration;
import java.util.List;

/// An immutable view of a store's state.
///
/// @param meta the persisted metadata
/// @param stats the statistics from the last heartbeat
/// @param heartbeatSeen whether the store has contacted PD since this PD started
/// @param millisSinceHeartbeat time since the last contact, or since this PD started
/// @param tuning the configured weights and store limits
/// @param withinLimit whether the store limit allows adding a replica of any size now
/// @param formatMatches false if its raw format differs from the cluster's, or is yet to be checked
/// @param startsSinceHeartbeat how many new processes have registered since the last heartbeat
public record StoreInfo(
    StoreMeta meta,
    StoreStats stats,
    boolean heartbeatSeen,
    long millisSinceHeartbeat,
    Condition condition,
    StoreTuning tuning,
    boolean withinLimit,
    boolean formatMatches,
    int startsSinceHeartbeat) {

  private static final Duration PLANNED_STOP_MAX = Duration.ofMinutes(5);
  private static final Duration PLANNED_START_MAX = Duration.ofMinutes(1);

  /// A placeholder tombstone for a store whose record was purged.
  static StoreInfo purged(long id) {
    var meta =
        new StoreMeta(
            id,
            "",
            new StoreMeta.Endpoints("", ""),
            new StoreMeta.Build("", "", ""),
            List.of(),
            0,
            StoreMeta.State.TOMBSTONE,
            true,
            0);
    return new StoreInfo(
        meta, StoreStats.NONE, false, 0, Condition.TOMBSTONE, StoreTuning.DEFAULT, true, true, 0);
  }

  /// A store's status. Offline and Tombstone are persisted; the others follow from the time since
  /// its last heartbeat.
  public enum Condition {
    /// The store is sending heartbeats.
    UP("Up"),
    /// The store has missed heartbeats. It gets no new replicas and keeps those it has.
    DISCONNECTED("Disconnected"),
    /// The store has missed heartbeats for `max-store-down-time`. Its replicas are replaced.
    DOWN("Down"),
    /// The store is being removed, and its replicas are moving away.
    OFFLINE("Offline"),
    /// The store has been removed from the cluster.
    TOMBSTONE("Tombstone");

    private final String label;

    Condition(String label) {
      this.label = label;
    }

    /// The name shown in the API and by tools.
    public String label() {
      return label;
    }
  }

  public long id() {
    return meta.id();
  }

  /// Whether the store's replicas must be replaced.
  public boolean isLeaving() {
    return switch (condition) {
      case UP, DISCONNECTED -> false;
      case DOWN, OFFLINE, TOMBSTONE -> true;
    };
  }

  /// Whether peers on the store count towards a live quorum.
  public boolean isLive() {
    return switch (condition) {
      case UP -> heartbeatSeen;
      case OFFLINE ->
          heartbeatSeen && millisSinceHeartbeat < StoresInfo.DISCONNECTED_AFTER.toMillis();
      case DISCONNECTED, DOWN, TOMBSTONE -> false;
    };
  }

  /// Whether the store has announced its shutdown, and may still be expected to serve again. A new
  /// process registers before it opens its Regions, and gets some time for that. A second one gets
  /// none, so that a store that keeps crashing counts as failed.
  public boolean isInPlannedStop() {
    var limit = startsSinceHeartbeat == 0 ? PLANNED_STOP_MAX : PLANNED_START_MAX;
    return stats.stopping()
        && startsSinceHeartbeat <= 1
        && condition != Condition.TOMBSTONE
        && millisSinceHeartbeat < limit.toMillis();
  }

  /// Whether the store may receive another replica.
  public boolean acceptsReplicas() {
    return condition == Condition.UP
        && heartbeatSeen
        && formatMatches
        && !stats.busy()
        && !stats.stopping()
        && !stats.isLowOnSpace();
  }
}
