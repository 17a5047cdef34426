package dev.cairn.client.saga.internal;

import com.google.protobuf.ByteString;
import dev.cairn.base.tso.Timestamps;

/// The stored record of a run. Its times are PD timestamps, or their physical part.
///
/// @param startTs the timestamp of its creation, which no other run has
/// @param timeoutMillis 0 for none
/// @param token the fencing token: the timestamp at which the latest owner claimed the run
public record RunRecord(
    String id,
    Signature signature,
    ByteString input,
    long startTs,
    long timeoutMillis,
    long token,
    long updatedMillis,
    RunProgress progress) {

  /// A new run, owned by the caller that got `timestamp`.
  public static RunRecord create(
      String id, Signature signature, ByteString input, long timeoutMillis, long timestamp) {
    return new RunRecord(
        id,
        signature,
        input,
        timestamp,
        timeoutMillis,
        timestamp,
        Timestamps.physicalMillis(timestamp),
        RunProgress.START);
  }

  /// The same run with another owner.
  public RunRecord withToken(long newToken) {
    return new RunRecord(
        id, signature, input, startTs, timeoutMillis, newToken, updatedMillis, progress);
  }

  /// The same run with other progress.
  public RunRecord with(RunProgress next, long nowMillis) {
    return new RunRecord(id, signature, input, startTs, timeoutMillis, token, nowMillis, next);
  }

  /// Whether the timeout has passed while the outcome is still open.
  public boolean isLate(long nowMillis) {
    return progress.phase() == Phase.RUNNING
        && timeoutMillis > 0
        && nowMillis - Timestamps.physicalMillis(startTs) >= timeoutMillis;
  }
}
