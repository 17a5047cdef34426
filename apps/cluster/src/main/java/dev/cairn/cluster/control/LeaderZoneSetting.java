package dev.cairn.cluster.control;

import static dev.cairn.base.error.InvalidInput.requireValid;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.cluster.plan.Step;
import dev.cairn.net.pdapi.ReplicationResponse;
import dev.cairn.tools.io.PdHttpClient;
import java.util.Objects;
import java.util.Optional;

/// Makes PD's `leader-zone` that of the topology. It is set online, so a change restarts nothing.
///
/// @param zone empty for no preference
record LeaderZoneSetting(String zone, PdHttpClient pd) {
  private static final String KEY = "leader-zone";

  /// A first zone waits for all servers, since PD refuses one in which it knows no store. A change
  /// does not, since the previous zone may have failed.
  Optional<Setting> difference() {
    var current = Objects.requireNonNullElse(pd.replication().leaderZone(), "");
    if (current.equals(zone)) {
      return Optional.empty();
    }
    var step =
        new Step.Configure(
            "set %s to '%s'".formatted(KEY, zone),
            !zone.isEmpty() && (current.isEmpty() || !hasStore()));
    return Optional.of(new Setting(step, this::set));
  }

  private boolean hasStore() {
    return pd.stores().stream().anyMatch(entry -> entry.store().hasLabel("zone", zone));
  }

  private void set() {
    requireValid(zone.isEmpty() || hasStore(), "no store is in the leader zone '" + zone + "'");
    pd.send(
        "POST", ReplicationResponse.ROUTE, JsonNodeFactory.instance.objectNode().put(KEY, zone));
  }
}
