package dev.cairn.pd.service.safepoint;

import java.util.Locale;

/// Who advances the safe points of a scope.
public enum GcOwner {
  /// PD, by `gc-life-time`.
  PD,
  /// A client, by its own retention.
  CLIENT;

  /// Its name in the HTTP API, logs and metrics.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
