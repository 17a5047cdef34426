package dev.cairn.store.pd;

import java.util.List;

/// The state of a store at one moment, for readiness checks.
///
/// @param regions the number of local peers
/// @param leaderless the Regions whose local peer knows no leader
/// @param applyLagging the Regions whose applied index lags far behind the commit index
public record StoreReadinessState(int regions, List<Long> leaderless, List<Long> applyLagging) {
  private static final int CAUGHT_UP_PERCENT = 99;
  private static final int LAGGING_MAX = 10;

  public StoreReadinessState {
    leaderless = List.copyOf(leaderless);
    applyLagging = List.copyOf(applyLagging);
  }

  /// The number of Regions that lag or know no leader.
  public int lagging() {
    return leaderless.size() + applyLagging.size();
  }

  /// Follows TiKV's "busy on apply": 99% of the Regions must have caught up, and the number that
  /// lag must be below ten and below the remaining 1%.
  public boolean isCaughtUp() {
    int required = Math.max(1, regions * CAUGHT_UP_PERCENT / 100);
    int laggingMax = Math.min(LAGGING_MAX, regions - required);
    return regions == 0
        || (regions - lagging() >= required && (laggingMax == 0 || lagging() < laggingMax));
  }
}
