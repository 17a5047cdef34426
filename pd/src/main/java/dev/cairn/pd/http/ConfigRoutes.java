package dev.cairn.pd.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.cairn.pd.driver.Driver;
import dev.cairn.pd.http.HttpApi.Answer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Routes for the settings that can be changed at runtime: `/config/schedule`, `/config/replicate`,
/// `/config/label-property`, and `/config` for all of them. Thread-safe.
final class ConfigRoutes {
  private static final String REJECT_LEADER = "reject-leader";
  private static final TextNode UPDATED = TextNode.valueOf("The config is updated.");

  private final Driver driver;
  private final String clusterVersion;

  ConfigRoutes(Driver driver, String clusterVersion) {
    this.driver = driver;
    this.clusterVersion = clusterVersion;
  }

  void add(JsonDoor door) {
    door.get("/config", _ -> HttpApi.ok(all()));
    door.get("/config/schedule", _ -> HttpApi.ok(schedule()));
    door.get("/config/replicate", _ -> HttpApi.ok(replication()));
    door.get("/config/cluster-version", _ -> HttpApi.ok(TextNode.valueOf(clusterVersion)));
    door.get("/config/label-property", _ -> HttpApi.ok(labels()));
    door.post("/config", (ctx, sent) -> change(sent, HttpApi.ttl(ctx)));
    door.post("/config/schedule", (_, sent) -> change(sent, null));
    door.post("/config/replicate", (_, sent) -> change(sent, null));
    door.post("/config/label-property", (_, sent) -> label(sent));
  }

  private ObjectNode all() {
    var out = JsonNodeFactory.instance.objectNode();
    out.set("schedule", schedule());
    out.set("replication", replication());
    out.set("label-property", labels());
    var passing = passing();
    if (!passing.isEmpty()) {
      out.set("schedule-for-now", passing);
    }
    return out.put("cluster-version", clusterVersion);
  }

  private ObjectNode schedule() {
    return SettingShapes.toJson(driver.scheduling(one -> one.settings().ofSchedule()));
  }

  /// The schedule settings that are overridden with a TTL.
  private ObjectNode passing() {
    var out = JsonNodeFactory.instance.objectNode();
    driver.scheduling(scheduling -> {
      var passing = scheduling.settings().passing();
      passing
          .now()
          .forEach((name, value) ->
              out.put(name, value + " for another " + passing.left(name).toSeconds() + " s"));
      return out;
    });
    return out;
  }

  private ObjectNode replication() {
    return SettingShapes.toJson(driver.scheduling(one -> one.settings().ofReplication()));
  }

  private ObjectNode labels() {
    var out = JsonNodeFactory.instance.objectNode();
    var rejecting =
        driver.scheduling(scheduling -> scheduling.settings().labels().get().rejectLeader());
    for (String label : rejecting) {
      int equals = label.indexOf('=');
      out.withArray(REJECT_LEADER)
          .addObject()
          .put("key", label.substring(0, equals))
          .put("value", label.substring(equals + 1));
    }
    return out;
  }

  /// Sets or deletes a label property:
  ///
  /// ```
  /// {"action": "set", "type": "reject-leader", "label-key": "zone", "label-value": "b"}
  /// ```
  private Answer label(JsonNode sent) {
    var type = sent.path("type").asText();
    if (!type.equals(REJECT_LEADER)) {
      throw new IllegalArgumentException("unknown type '" + type + "'; must be " + REJECT_LEADER);
    }
    var label = sent.path("label-key").asText() + "=" + sent.path("label-value").asText();
    var action = sent.path("action").asText();
    driver.scheduling(scheduling -> {
      var settings = scheduling.settings().labels();
      var labels = new LinkedHashSet<>(settings.get().rejectLeader());
      switch (action) {
        case "set" -> labels.add(label);
        case "delete" -> labels.remove(label);
        default ->
            throw new IllegalArgumentException(
                "unknown action '" + action + "'; must be one of set, delete");
      }
      settings.change(Map.of(REJECT_LEADER, String.join(",", labels)));
      return label;
    });
    return HttpApi.ok(UPDATED);
  }

  /// A key's section prefix is optional, as the two sections share no key name.
  ///
  /// @param time the TTL, or null for a permanent change
  private Answer change(JsonNode sent, @Nullable Duration time) {
    return driver.scheduling(scheduling -> {
      var settings = scheduling.settings();
      var present = settings.ofSchedule();
      present.putAll(settings.ofReplication());
      var changes = SettingShapes.fromJson(sent, present);
      if (time == null) {
        settings.change(changes);
      } else {
        settings.change(changes, time);
      }
      return HttpApi.ok(UPDATED);
    });
  }
}
