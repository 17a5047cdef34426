package dev.cairn.net.ready;

import java.util.Map;

/// The result of one run of a readiness check.
///
/// @param isReady whether the check passed
/// @param message what is wrong, for operators; empty if the check passed
/// @param details supporting values, by name
public record Finding(boolean isReady, String message, Map<String, Object> details) {
  /// A passing result without details.
  public static final Finding READY = new Finding(true, "", Map.of());

  public Finding {
    details = Map.copyOf(details);
  }

  /// A failing result with `message` as the reason.
  public static Finding notReady(String message) {
    return new Finding(false, message, Map.of());
  }

  /// A result that passes if `message` is empty.
  public static Finding unless(String message, Map<String, Object> details) {
    return new Finding(message.isEmpty(), message, details);
  }
}
