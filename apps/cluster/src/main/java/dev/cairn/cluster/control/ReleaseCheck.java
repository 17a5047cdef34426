package dev.cairn.cluster.control;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.format.RollingUpgrade;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.tools.io.PdHttpClient;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds a running server that [RollingUpgrade] refuses. A stopped cluster passes.
record ReleaseCheck(PdHttpClient pd) {
  /// PD reports no version, but has the setting `leader-zone` from the oldest accepted release on.
  boolean isLeaderTooOld() {
    return pd.replication().leaderZone() == null;
  }

  Optional<String> refusal(ClusterState cluster) {
    if (!cluster.isKnown()) {
      return Optional.empty();
    }
    if (isLeaderTooOld()) {
      return Optional.of(RollingUpgrade.refusal("the PD leader"));
    }
    return stores()
        .filter(store -> RollingUpgrade.isTooOld(store.path("cairnVersion").asText()))
        .map(store -> store.path("address").asText())
        .filter(address ->
            cluster.servers().stream().anyMatch(one -> one.answers() && one.key().equals(address)))
        .findFirst()
        .map(address -> RollingUpgrade.refusal("the store at " + address));
  }

  /// Only the dashboard shows the stores' versions, and it may be turned off.
  private Stream<JsonNode> stores() {
    try {
      return pd.get("/dashboard/api/topology").path("stores").valueStream();
    } catch (CairnException _) {
      return Stream.empty();
    }
  }
}
