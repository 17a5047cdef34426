package dev.cairn.dashboard;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a store or a PD member says at `/ready`.
///
/// @param ready null if the node's answer is unknown; `error` then says why
/// @param checkedAt null if no request has finished
/// @param leaderless the Regions for which a store knows no leader
record NodeReadiness(
    @Nullable Boolean ready,
    @Nullable String error,
    @Nullable Long checkedAt,
    List<Check> checks,
    int leaderless) {
  static final String OK = "ok";
  static final String WARN = "warn";
  static final String FAIL = "fail";

  /// @param status [#FAIL] if it makes the node not ready, [#WARN] if it fails without that effect
  /// @param degrades whether its failure makes the cluster degraded, or is only mentioned
  record Check(String name, String status, String detail, boolean degrades) {}

  static NodeReadiness unknown(String reason) {
    return new NodeReadiness(null, reason, null, List.of(), 0);
  }

  /// A copy whose messages follow the request's redaction.
  NodeReadiness shownTo(ViewRequest request) {
    var shown =
        checks.stream()
            .map(check ->
                new Check(
                    check.name, check.status, request.reported(check.detail), check.degrades));
    return new NodeReadiness(ready, error, checkedAt, shown.toList(), leaderless);
  }

  /// The checks that make the node not ready.
  List<String> failures() {
    return describe(check -> check.status.equals(FAIL));
  }

  /// The other failing checks that degrade the cluster.
  List<String> warnings() {
    return describe(check -> check.status.equals(WARN) && check.degrades);
  }

  /// The failing checks that are only mentioned.
  List<String> notices() {
    return describe(check -> check.status.equals(WARN) && !check.degrades);
  }

  private List<String> describe(Predicate<Check> selected) {
    return checks.stream()
        .filter(selected)
        .map(check -> check.detail.isEmpty() ? check.name : check.name + ": " + check.detail)
        .toList();
  }
}
