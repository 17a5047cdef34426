package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import java.time.Duration;
import java.util.Map;

/// The `[replication]` section: traffic to other stores and the commit rule.
///
/// @param maxBandwidth Bytes per second sent to each other store. 0 for no limit, otherwise at
///   least 64KiB.
/// @param maxBandwidthByStore Overrides of `max-bandwidth`, keyed by the receiving store's id.
/// @param retryInterval First delay before reconnecting to a store; doubles with each failure. At
///   least 1ms.
/// @param maxRetryInterval Longest delay before reconnecting. At least `retry-interval`.
/// @param mode Commit rule: `majority` for plain Raft, or `semi-sync` to also wait for a second
///   zone.
/// @param labelKey The store label that names the zone. `semi-sync` requires the store to have it.
/// @param semiSyncTimeout How long a write waits for a second zone before its Region falls back to
///   a plain majority. At least 1s.
public record ReplicationSettings(
    @Default("0B") @Online(AT_ONCE) ByteSize maxBandwidth,
    @Default("") @Online(AT_ONCE) Map<String, String> maxBandwidthByStore,
    @Default("100ms") Duration retryInterval,
    @Default("2s") Duration maxRetryInterval,
    @Default("majority") @Online(AT_ONCE) Mode mode,
    @Default("zone") String labelKey,
    @Default("10s") @Online(AT_ONCE) Duration semiSyncTimeout) {
  private static final ByteSize BANDWIDTH_MIN = ByteSize.ofKib(64);

  /// No limit, and plain Raft.
  public static final ReplicationSettings DEFAULT =
      ConfigRecords.defaults(ReplicationSettings.class);

  /// The commit rule.
  public enum Mode {
    /// A majority of the voters.
    MAJORITY,
    /// Also replicas in two zones, until the timeout.
    SEMI_SYNC
  }

  public ReplicationSettings {
    maxBandwidthByStore = Map.copyOf(maxBandwidthByStore);
    checkBandwidth("max-bandwidth", maxBandwidth);
    maxBandwidthByStore.forEach(ReplicationSettings::checkStoreBandwidth);
    ConfigChecks.requireDuration("retry-interval", retryInterval, Duration.ofMillis(1));
    ConfigChecks.requireDuration("max-retry-interval", maxRetryInterval, retryInterval);
    ConfigChecks.requireDuration("semi-sync-timeout", semiSyncTimeout, Duration.ofSeconds(1));
  }

  private static void checkStoreBandwidth(String store, String limit) {
    if (!store.matches("[1-9][0-9]{0,17}")) {
      throw new IllegalArgumentException(
          "max-bandwidth-by-store takes store ids as keys, not '" + store + "'");
    }
    checkBandwidth("max-bandwidth-by-store." + store, ByteSize.parse(limit));
  }

  private static void checkBandwidth(String key, ByteSize limit) {
    if (limit.bytes() != 0 && limit.compareTo(BANDWIDTH_MIN) < 0) {
      throw new IllegalArgumentException(
          key + " must be 0 (no limit) or at least " + BANDWIDTH_MIN + " a second, not " + limit);
    }
  }

  /// Bytes per second to `store`; 0 for no limit.
  public long bandwidthTo(long store) {
    String override =
        maxBandwidthByStore.isEmpty() ? null : maxBandwidthByStore.get(Long.toString(store));
    return (override == null ? maxBandwidth : ByteSize.parse(override)).bytes();
  }

  /// This store's zone; empty if it has none.
  public String zone(ServerSettings server) {
    return server.labels().getOrDefault(labelKey, "");
  }
}
