package dev.cairn.net.recovery;

import java.util.List;

/// Where PD stands in a recovery.
///
/// @param cluster PD's cluster id, which is provisional unless it is serving
/// @param findings what the stores have reported, or what the last recovery found and did
/// @param obstacles why the recovery cannot finish yet, each with its remedy
/// @param held whether GC and replica scheduling wait for the operator
public record RecoveryStatus(
    Phase phase, long cluster, List<String> findings, List<String> obstacles, boolean held) {
  public RecoveryStatus {
    findings = List.copyOf(findings);
    obstacles = List.copyOf(obstacles);
  }

  /// PD's state.
  public enum Phase {
    /// No store has bootstrapped it.
    EMPTY,
    /// It serves no timestamps, ids or Regions until the stores have sent their surveys.
    COLLECTING,
    /// It serves a cluster.
    SERVING
  }
}
