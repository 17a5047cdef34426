package dev.cairn.benchmarks.br;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keeps PD from balancing and merging Regions until it is closed.
final class SchedulerPause implements AutoCloseable {
  private static final Set<String> SCHEDULERS =
      Set.of(
          "balance-leader-scheduler",
          "balance-region-scheduler",
          "balance-hot-region-scheduler",
          "evict-slow-store-scheduler");
  private static final List<String> LIMITS_PER_STORE =
      List.of("leader-schedule-limit", "region-schedule-limit", "max-snapshot-count");
  private static final int LIMIT_MAX = 40;

  private final BrConnection connection;
  private final List<String> schedulers;
  private final Map<String, Object> original = new HashMap<>();

  SchedulerPause(BrConnection connection) {
    this.connection = connection;
    this.schedulers =
        connection
            .getFromPd("schedulers")
            .valueStream()
            .map(JsonNode::asText)
            .filter(SCHEDULERS::contains)
            .toList();
    var config = connection.getFromPd("config/schedule");
    var wanted = new HashMap<String, Object>();
    wanted.put("merge-schedule-limit", 0);
    wanted.put("enable-location-replacement", "false");
    wanted.put("max-pending-peer-count", Integer.MAX_VALUE);
    int stores = connection.stores().size();
    for (var limit : LIMITS_PER_STORE) {
      wanted.put(limit, Math.min(LIMIT_MAX, config.path(limit).asInt() * stores));
    }
    var changed = new HashMap<String, Object>();
    wanted.forEach((key, value) -> {
      if (config.has(key)) {
        original.put("schedule." + key, config.required(key));
        changed.put("schedule." + key, value);
      }
    });
    apply(changed, BrConnection.HOLD.toSeconds());
  }

  private void apply(Map<String, Object> settings, long seconds) {
    for (var name : schedulers) {
      connection.postToPd("schedulers/" + name, Map.of("delay", seconds), Set.of(200));
    }
    connection.postToPd("config?ttlSecond=" + seconds, settings, Set.of(200));
  }

  @Override
  public void close() {
    apply(original, 0);
  }
}
