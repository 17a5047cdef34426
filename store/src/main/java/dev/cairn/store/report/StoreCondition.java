package dev.cairn.store.report;

import dev.cairn.engine.replicated.DiskUsage;
import java.util.List;

/// The state of a store at one moment, for readiness checks.
///
/// @param regions the number of local peers
/// @param leaderless the Regions whose local peer knows no leader
/// @param behind the Regions whose applied index lags far behind the commit index
/// @param engineBehind why flow control is rejecting writes, or empty
public record StoreCondition(
    int regions, List<Long> leaderless, List<Long> behind, DiskUsage disk, String engineBehind) {
  public StoreCondition {
    leaderless = List.copyOf(leaderless);
    behind = List.copyOf(behind);
  }
}
