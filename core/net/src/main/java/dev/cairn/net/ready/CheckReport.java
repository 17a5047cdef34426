package dev.cairn.net.ready;

import java.util.Map;

/// The latest state of one readiness check. Times are Unix milliseconds, 0 for never.
///
/// @param hasBeenReady whether the check has ever passed
/// @param isReadyNow whether the last run passed
/// @param sinceMillis when `isReadyNow` last changed
/// @param lastHealthyMillis when the check last passed
/// @param lastLookMillis when the check last ran
/// @param tookMicros the duration of the last run
/// @param failures how many consecutive runs threw or timed out
/// @param message what is wrong, or empty
/// @param details supporting values, by name
public record CheckReport(
    ReadyCheck check,
    boolean hasBeenReady,
    boolean isReadyNow,
    long sinceMillis,
    long lastHealthyMillis,
    long lastLookMillis,
    long tookMicros,
    int failures,
    String message,
    Map<String, Object> details) {
  /// Whether the check counts as ready.
  ///
  /// @param live whether a startup check that has passed once can fail again
  public boolean isReady(boolean live) {
    return isReadyNow || (hasBeenReady && check.isAboutStarting() && !live);
  }
}
