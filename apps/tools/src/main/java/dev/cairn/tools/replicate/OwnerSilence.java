package dev.cairn.tools.replicate;

import java.time.Duration;

/// Decides when a waiting replicator takes the standby back from a command that no longer writes.
/// It uses this host's clock, since a cut-over may advance the standby's timestamps.
final class OwnerSilence {
  /// Before its first write a command connects to every keyspace and copies the definitions.
  private static final Duration START_MAX = Duration.ofMinutes(1);

  private long token;
  private long lastTs;
  private long lastNanos;
  private boolean hasWritten;

  /// Doubles with each takeover, so that two replicators cannot keep interrupting a long write.
  private long limitNanos = Duration.ofMillis(StandbyStatus.SILENCE_MILLIS_MAX).toNanos();

  /// @param ownersToken the token of the owner's fence
  /// @param writeTs the standby's timestamp in the last write of any command
  boolean isTooLong(long ownersToken, long writeTs, long nowNanos) {
    if (ownersToken != token || writeTs != lastTs) {
      hasWritten = ownersToken == token;
      token = ownersToken;
      lastTs = writeTs;
      lastNanos = nowNanos;
    }
    long limit = hasWritten ? limitNanos : Math.max(limitNanos, START_MAX.toNanos());
    if (nowNanos - lastNanos < limit) {
      return false;
    }
    limitNanos *= 2;
    return true;
  }
}
