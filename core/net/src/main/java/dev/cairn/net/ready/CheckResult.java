package dev.cairn.net.ready;

import java.util.Map;

/// The result of one run of a readiness check.
///
/// @param isReady whether the check passed
/// @param message what is wrong, for operators; empty if the check passed
/// @param details supporting values, by name
public record CheckResult(boolean isReady, String message, Map<String, Object> details) {
  /// A passing result without details.
  public static final CheckResult READY = new CheckResult(true, "", Map.of());

  public CheckResult {
    details = Map.copyOf(details);
  }

  /// A failing result with `message` as the reason.
  public static CheckResult notReady(String message) {
    return new CheckResult(false, message, Map.of());
  }

  /// A result that passes if `message` is empty.
  public static CheckResult unless(String message, Map<String, Object> details) {
    return new CheckResult(message.isEmpty(), message, details);
  }
}
