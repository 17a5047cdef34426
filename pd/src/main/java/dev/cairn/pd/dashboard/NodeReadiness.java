package dev.cairn.pd.dashboard;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a store or a PD member says at `/ready`.
///
/// @param ready null if the node's answer is unknown; `error` then says why
/// @param checkedAt null if no request has finished
record NodeReadiness(
    @Nullable Boolean ready, @Nullable String error, @Nullable Long checkedAt, List<Check> checks) {
  static final String OK = "ok";
  static final String WARN = "warn";
  static final String FAIL = "fail";

  /// @param status [#FAIL] if it makes the node not ready, [#WARN] if it fails without that effect
  record Check(String name, String status, String detail) {}

  static NodeReadiness unknown(String reason) {
    return new NodeReadiness(null, reason, null, List.of());
  }

  /// A copy whose messages follow the request's redaction.
  NodeReadiness shownTo(ViewRequest request) {
    var shown =
        checks.stream()
            .map(check -> new Check(check.name, check.status, request.message(check.detail)));
    return new NodeReadiness(ready, error, checkedAt, shown.toList());
  }

  /// The checks with that status, each as `name: detail`.
  List<String> describe(String status) {
    return checks.stream()
        .filter(check -> check.status.equals(status))
        .map(check -> check.detail.isEmpty() ? check.name : check.name + ": " + check.detail)
        .toList();
  }
}
