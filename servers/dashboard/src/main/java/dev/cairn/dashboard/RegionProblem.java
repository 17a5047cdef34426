package dev.cairn.dashboard;

import java.util.Locale;

/// What can be wrong with a Region; see [RegionDiagnosis].
enum RegionProblem {
  /// A peer is down, or there are fewer than the placement rules require.
  UNDER_REPLICATED,
  /// The Region cannot serve requests, as far as PD knows.
  LEADERLESS,
  /// A peer lags far behind the leader.
  PENDING,
  /// This PD leader is new and has not heard from the Region yet.
  UNREPORTED;

  /// The name in the API.
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
