package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.DurationText;
import dev.cairn.server.txn.TxnRules;
import java.time.Duration;
import java.util.List;

/// Validates the values of [StoreServerConfig]. Every method throws [IllegalArgumentException] with
/// a message that names the key.
final class ConfigChecks {
  /// A key must leave space for its value in one Raft entry.
  private static final ByteSize MAX_KEY_SIZE_MAX = new ByteSize(TxnRules.KEY_BYTES_LIMIT);

  private static final Duration DURATION_MAX = Duration.ofDays(365);

  private ConfigChecks() {}

  static void requireAtLeastOne(String key, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(key + " must be at least 1, not " + value);
    }
  }

  static void requireRatio(String key, double value) {
    if (!(value >= 0 && value <= 1)) {
      throw new IllegalArgumentException(key + " must be between 0 and 1, not " + value);
    }
  }

  static void requireNonZero(String key, ByteSize value) {
    if (value.bytes() == 0) {
      throw new IllegalArgumentException(key + " must not be 0");
    }
  }

  static void requireDuration(String key, Duration value, Duration min) {
    if (value.compareTo(min) < 0 || value.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException(
          key + " must be between " + DurationText.of(min) + " and one year");
    }
  }

  static void checkApiVersion(int apiVersion, boolean enableTtl) {
    if (apiVersion != 1 && apiVersion != 2) {
      throw new IllegalArgumentException("api-version must be 1 or 2, not " + apiVersion);
    }
    if (apiVersion == 2 && !enableTtl) {
      throw new IllegalArgumentException("api-version 2 requires TTL: set enable-ttl to true");
    }
  }

  static void checkTtlCheckPollInterval(Duration ttlCheckPollInterval) {
    if (ttlCheckPollInterval.isNegative() || ttlCheckPollInterval.isZero()) {
      throw new IllegalArgumentException("ttl-check-poll-interval must not be 0");
    }
  }

  static void checkMaxKeySize(ByteSize maxKeySize) {
    requireNonZero("max-key-size", maxKeySize);
    if (maxKeySize.bytes() > MAX_KEY_SIZE_MAX.bytes()) {
      throw new IllegalArgumentException(
          "max-key-size must be at most " + MAX_KEY_SIZE_MAX + ", not " + maxKeySize);
    }
  }

  static void checkPendingCompactionLimits(
      ByteSize softPendingCompactionBytesLimit, ByteSize hardPendingCompactionBytesLimit) {
    requireNonZero("soft-pending-compaction-bytes-limit", softPendingCompactionBytesLimit);
    if (hardPendingCompactionBytesLimit.compareTo(softPendingCompactionBytesLimit) < 0) {
      throw new IllegalArgumentException(
          "hard-pending-compaction-bytes-limit must not be below"
              + " soft-pending-compaction-bytes-limit");
    }
  }

  static void checkPdEndpoints(List<String> endpoints) {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("endpoints must name at least one PD");
    }
  }

  static void checkElectionTimeout(int raftElectionTimeoutTicks, int raftHeartbeatTicks) {
    if (raftElectionTimeoutTicks <= raftHeartbeatTicks) {
      throw new IllegalArgumentException(
          "raft-election-timeout-ticks must be greater than raft-heartbeat-ticks");
    }
  }

  static void checkLeaderLease(
      Duration raftStoreMaxLeaderLease,
      Duration raftBaseTickInterval,
      int raftElectionTimeoutTicks) {
    // One tick less, because a voter's first tick may come right after the leader's message.
    // Uses nanoseconds because multiplying a Duration adds 40 ms to a store's start.
    long leaseNanosPerTick = raftStoreMaxLeaderLease.toNanos() / (raftElectionTimeoutTicks - 1);
    if (leaseNanosPerTick >= raftBaseTickInterval.toNanos()) {
      throw new IllegalArgumentException(
          "raft-store-max-leader-lease must be shorter than an election timeout ("
              + raftBaseTickInterval.multipliedBy(raftElectionTimeoutTicks).toMillis()
              + " ms less one tick), or two leaders could serve reads");
    }
  }

  static void checkRegionMaxSize(ByteSize regionMaxSize, ByteSize regionSplitSize) {
    if (regionMaxSize.bytes() != 0 && regionMaxSize.bytes() < regionSplitSize.bytes()) {
      throw new IllegalArgumentException("region-max-size must not be below region-split-size");
    }
  }

  static void checkRegionMaxKeys(long regionMaxKeys, long regionSplitKeys) {
    if (regionMaxKeys != 0 && regionMaxKeys < regionSplitKeys) {
      throw new IllegalArgumentException("region-max-keys must not be below region-split-keys");
    }
  }

  static void checkOtlpEndpoint(String otlpEndpoint) {
    if (otlpEndpoint.matches("[^/]*//[^/]*@.*")) {
      throw new IllegalArgumentException(
          "otlp-endpoint cannot have a user or a password: /config would show it, and the exporter does not send it");
    }
    if (!otlpEndpoint.isEmpty() && !otlpEndpoint.matches("https?://.+")) {
      throw new IllegalArgumentException(
          "otlp-endpoint must be a URL such as http://host:4318, not \"" + otlpEndpoint + '"');
    }
  }
}
