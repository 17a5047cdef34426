package dev.cairn.store.replication;

import java.time.Duration;

/// Settings of semi-synchronous replication.
///
/// @param zone this store's zone, empty if it has none
/// @param timeout how long an entry waits for a second zone
public record SemiSyncConfig(boolean enabled, String zone, Duration timeout) {
  /// Plain majority commits.
  public static final SemiSyncConfig OFF = new SemiSyncConfig(false, "", Duration.ZERO);
}
