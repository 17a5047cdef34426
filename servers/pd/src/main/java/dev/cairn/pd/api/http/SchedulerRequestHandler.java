package dev.cairn.pd.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.base.config.ConfigText;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import dev.cairn.pd.schedule.scheduler.ScatterRangeConfig;
import dev.cairn.pd.schedule.scheduler.SchedulerType;
import dev.cairn.pd.schedule.scheduler.StoreListConfig;
import java.util.List;
import java.util.Map;

/// Parses and executes the body of `POST /schedulers`, in the format of upstream's tools:
///
/// ```
/// {"name": "balance-leader-scheduler"}
/// {"name": "evict-leader-scheduler", "store_id": 4}    also grant-leader-scheduler
/// {"name": "scatter-range", "range_name": "t", "start_key": "t%80", "end_key": "t%81"}
/// {"name": "shuffle-hot-region-scheduler", "limit": 1}
/// {"name": "grant-hot-region-scheduler", "store-leader-id": "1", "store-id": "1,2,3"}
/// ```
///
/// Other fields are the scheduler's settings; posting them again updates them.
final class SchedulerRequestHandler {
  private SchedulerRequestHandler() {}

  /// Adds the scheduler, or throws if the body is invalid.
  static void addScheduler(ObjectNode body, PlacementDriver driver) {
    var name = body.path("name").asText();
    switch (SchedulerType.of(name)) {
      case EVICT_LEADER, GRANT_LEADER -> addStore(name, body, driver);
      case SCATTER_RANGE -> {
        var range = body.path("range_name").asText();
        var span =
            JsonNodeFactory.instance
                .objectNode()
                .put("start-key", escaped(body, "start_key"))
                .put("end-key", escaped(body, "end_key"));
        add("scatter-range-" + range, span, driver);
      }
      case BALANCE_HOT_REGION,
          BALANCE_LEADER,
          BALANCE_REGION,
          EVICT_SLOW_STORE,
          EVICT_STOPPING_STORE,
          GRANT_HOT_REGION,
          LABEL,
          SHUFFLE_HOT_REGION,
          SHUFFLE_LEADER,
          SHUFFLE_REGION ->
          add(name, body.without("name"), driver);
    }
  }

  /// Treats `+` as a space, as in form encoding.
  private static String escaped(JsonNode body, String name) {
    return body.path(name).asText().replace("+", "%20");
  }

  private static void add(String name, JsonNode settings, PlacementDriver driver) {
    Map<String, String> changes =
        settings.isEmpty() ? Map.of() : ConfigJson.fromJson(settings, Map.of());
    driver.withCoordinator(scheduling -> scheduling.schedulers().add(name, changes));
  }

  /// Adds a store to the scheduler's store list.
  static void addStore(String name, JsonNode body, PlacementDriver driver) {
    long store = body.path("store_id").asLong();
    if (driver.store(store) == null) {
      throw new IllegalArgumentException(
          name
              + " requires store_id to be the id of an existing store, not "
              + body.path("store_id"));
    }
    driver.withCoordinator(scheduling -> {
      scheduling.schedulers().addStore(name, store);
      return name;
    });
  }

  /// The scheduler's settings in the format of upstream's tools.
  static ObjectNode configToJson(String name, Record settings) {
    if (settings instanceof StoreListConfig storeList) {
      var out = JsonNodeFactory.instance.objectNode();
      var stores = out.putObject("store-id-ranges");
      for (String store : storeList.stores()) {
        // The whole key space: key ranges are not supported.
        stores.putArray(store).addObject().put("start-key", "").put("end-key", "");
      }
      return out.put("batch", storeList.batch());
    }
    var values = ConfigText.toMap(settings);
    var out = ConfigJson.toJson(values);
    values.forEach((key, value) -> {
      if (value instanceof List<?> stores) {
        var ids = out.putArray(key);
        stores.forEach(store -> ids.add(Long.parseLong(String.valueOf(store))));
      }
    });
    return settings instanceof ScatterRangeConfig
        ? out.put("range-name", name.substring("scatter-range-".length()))
        : out;
  }
}
