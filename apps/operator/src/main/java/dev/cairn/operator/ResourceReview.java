package dev.cairn.operator;

import dev.cairn.base.error.CairnException;
import dev.cairn.cluster.control.Controller;
import dev.cairn.cluster.control.Finding;
import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Step;
import dev.cairn.rpc.placement.AccessToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Finds what a person must know about the resource before the operator acts on it.
record ResourceReview(CairnCluster.Spec spec, Controller controller, Observation seen) {
  private static final int LISTED_MAX = 20;

  /// Sets the conditions Warning and HasTokens. Returns a [Step.Blocked] if no server may change.
  Optional<Step> run(Conditions conditions) {
    var findings = controller.review(seen);
    var warnings = Finding.texts(findings, Finding.Kind.DELETION);
    conditions.set("Warning", !warnings.isEmpty(), "Reviewed", list(". ", warnings));
    reportTokens(conditions);
    var refusals = new ArrayList<>(removalsByOmission());
    refusals.addAll(Finding.texts(findings, Finding.Kind.REFUSAL));
    return refusals.isEmpty()
        ? Optional.empty()
        : Optional.of(new Step.Blocked(list(". ", refusals)));
  }

  private List<String> removalsByOmission() {
    var refusals = new ArrayList<String>();
    for (var kind : Server.Kind.values()) {
      long installed =
          seen.instances().stream().filter(each -> each.server().kind() == kind).count();
      if (spec.servers(kind).replicas() == null && installed > spec.replicas(kind)) {
        refusals.add(
            "spec.%s.replicas is omitted, and the default would reduce the servers from %d to %d; set one of the two values"
                .formatted(Manifests.label(kind), installed, spec.replicas(kind)));
      }
    }
    return refusals;
  }

  /// Lists all valid tokens, because the holder of a leaked key can forge a token's creator and
  /// date.
  private void reportTokens(Conditions conditions) {
    var ca = spec.ca();
    if (ca == null || ca.generation() == 1 || !seen.cluster().isKnown()) {
      return;
    }
    try {
      var tokens = controller.tokens();
      var now = tokens.now();
      var valid =
          tokens.find("").stream()
              .filter(token -> !token.isExpiredAt(now))
              .map(token -> AccessToken.shorten(token.id()) + " (" + token.name() + ")")
              .toList();
      conditions.set(
          "HasTokens",
          !valid.isEmpty(),
          "CaReplaced",
          valid.isEmpty()
              ? ""
              : "tokens of the HTTP API outlast the old CA; see 'cairn token list', and run 'cairn token revoke ID' for each one that you do not know: "
                  + list(", ", valid));
    } catch (CairnException _) {
      // The condition is then unknown, which must not hold up a repair.
    }
  }

  private static String list(String separator, List<String> items) {
    return items.size() <= LISTED_MAX
        ? String.join(separator, items)
        : String.join(separator, items.subList(0, LISTED_MAX))
            + " (and "
            + (items.size() - LISTED_MAX)
            + " more)";
  }
}
