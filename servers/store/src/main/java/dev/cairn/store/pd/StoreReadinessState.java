package dev.cairn.store.pd;

import dev.cairn.engine.replicated.DiskUsage;
import java.util.List;

/// The state of a store at one moment, for readiness checks.
///
/// @param regions the number of local peers
/// @param leaderless the Regions whose local peer knows no leader
/// @param applyLagging the Regions whose applied index lags far behind the commit index
/// @param throttleReason why flow control is rejecting writes, or empty
public record StoreReadinessState(
    int regions,
    List<Long> leaderless,
    List<Long> applyLagging,
    DiskUsage disk,
    String throttleReason) {
  public StoreReadinessState {
    leaderless = List.copyOf(leaderless);
    applyLagging = List.copyOf(applyLagging);
  }
}
