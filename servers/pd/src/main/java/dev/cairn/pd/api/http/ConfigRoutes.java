package dev.cairn.pd.api.http;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.LogLevels;
import dev.cairn.net.debug.ProcessLog;
import dev.cairn.net.http.TidbSetConfig;
import dev.cairn.pd.api.http.HttpApi.JsonResponse;
import dev.cairn.pd.config.PdKeyRules;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Routes for the settings that can be changed at runtime: `/config/schedule`, `/config/replicate`,
/// `/config/label-property`, and `/config` for all of them. Thread-safe.
record ConfigRoutes(PlacementDriver driver, String clusterVersion) {
  private static final String REJECT_LEADER = "reject-leader";
  private static final String LOG_LEVEL = "log.level";
  private static final String UPDATED = "The config is updated.";

  private static final ConfigDialect<Sections> DIALECT =
      new ConfigDialect<>(Sections.class, PdKeyRules.all());

  /// The sections of the file that can be changed online.
  record Sections(ScheduleConfig schedule, ReplicationConfig replication) {}

  void register(JsonRouter router) {
    router.get("/config", _ -> HttpApi.ok(all()));
    router.get("/config/schedule", _ -> HttpApi.ok(schedule()));
    router.get("/config/replicate", _ -> HttpApi.ok(replication()));
    router.get("/config/cluster-version", _ -> HttpApi.ok(clusterVersion));
    router.get("/config/label-property", _ -> HttpApi.ok(labelProperties()));
    router.post(
        "/config",
        (ctx, body) -> {
          refuseUnsupported(ctx, body);
          return body.has(LOG_LEVEL) ? setLogLevel(ctx, body) : update(ctx, body);
        });
    router.post("/config/schedule", (_, body) -> updated(apply(body, null)));
    router.post("/config/replicate", (_, body) -> updated(apply(body, null)));
    router.post("/config/label-property", (_, body) -> updateLabelProperty(body));
  }

  /// pd-ctl prints "Success!" in place of a warning, so it may not set a key without effect. `cairn
  /// ctl` asks for the same with `?strict=true`.
  private void refuseUnsupported(ServiceRequestContext context, JsonNode body) {
    FixedConfigRoutes.refuseServerKeys(body);
    var headers = context.request().headers();
    if (context.queryParams().contains("strict", "true")
        || headers.contains("x-caller-id", "pd-ctl")
        || headers.contains("component", "pdctl")) {
      var withoutEffect = new TreeSet<String>();
      var keys = readChanges(body, Map.of(), withoutEffect).keySet();
      if (!withoutEffect.isEmpty()) {
        throw new IllegalArgumentException(
            "not supported: " + ConfigDialect.warning(withoutEffect));
      }
      keys.forEach(this::refuseIfReplacedByRules);
    }
  }

  private void refuseIfReplacedByRules(String key) {
    boolean isReplaced =
        driver.withCoordinator(scheduling ->
            scheduling.settings().replication().enablePlacementRules()
                && switch (key) {
                  case "max-replicas" -> !scheduling.rules().followsDefaultCount();
                  case "isolation-level" -> !scheduling.rules().followsDefaultLocation();
                  default -> false;
                });
    if (isReplaced) {
      throw new IllegalArgumentException(
          key
              + " would have no effect: the placement rule pd/default is changed, removed or overridden; change the rules with `cairn ctl rule`");
    }
  }

  /// As upstream, this changes the leader's level. It lasts until the process exits.
  private static JsonResponse setLogLevel(ServiceRequestContext context, JsonNode body) {
    if (HttpApi.ttl(context) != null) {
      throw new IllegalArgumentException(LOG_LEVEL + " cannot be set for a limited time");
    }
    checkArgument(body.size() <= 1, "%s must be set in a request of its own", LOG_LEVEL);
    ProcessLog.current().setLevel(LogLevels.normalize(body.path(LOG_LEVEL).asText()));
    return HttpApi.ok(UPDATED);
  }

  private ObjectNode all() {
    var out = JsonNodeFactory.instance.objectNode();
    out.set("schedule", schedule());
    out.set("replication", replication());
    out.set("label-property", labelProperties());
    ProcessLog.currentLevel().ifPresent(level -> out.putObject("log").put("level", level));
    var overrides = ttlOverrides();
    if (!overrides.isEmpty()) {
      out.set("schedule-for-now", overrides);
    }
    return out.put("cluster-version", clusterVersion);
  }

  private ObjectNode schedule() {
    return ConfigJson.toJson(driver.withCoordinator(state -> state.settings().scheduleValues()));
  }

  /// The schedule settings that are overridden with a TTL.
  private ObjectNode ttlOverrides() {
    var out = JsonNodeFactory.instance.objectNode();
    driver.withCoordinator(scheduling -> {
      var overrides = scheduling.settings().ttlConfig();
      overrides
          .active()
          .forEach((name, value) ->
              out.put(
                  name, value + " for another " + overrides.remainingTtl(name).toSeconds() + " s"));
      return out;
    });
    return out;
  }

  private ObjectNode replication() {
    return ConfigJson.toJson(driver.withCoordinator(state -> state.settings().replicationValues()));
  }

  private ObjectNode labelProperties() {
    var out = JsonNodeFactory.instance.objectNode();
    var rejecting =
        driver.withCoordinator(
            scheduling -> scheduling.settings().labelProperties().get().rejectLeader());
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
  private JsonResponse updateLabelProperty(JsonNode body) {
    var type = body.path("type").asText();
    checkArgument(type.equals(REJECT_LEADER), "unknown type '%s'; must be %s", type, REJECT_LEADER);
    var label = body.path("label-key").asText() + "=" + body.path("label-value").asText();
    var action = body.path("action").asText();
    driver.withCoordinator(scheduling -> {
      var settings = scheduling.settings().labelProperties();
      var labels = new LinkedHashSet<>(settings.get().rejectLeader());
      switch (action) {
        case "set" -> labels.add(label);
        case "delete" -> labels.remove(label);
        default ->
            throw new IllegalArgumentException(
                "unknown action '" + action + "'; must be one of set, delete");
      }
      settings.update(Map.of(REJECT_LEADER, String.join(",", labels)));
      return label;
    });
    return HttpApi.ok(UPDATED);
  }

  /// Applies the rules of the configuration file to the settings in `body`.
  private static Map<String, String> readChanges(
      JsonNode body, Map<String, Object> current, Collection<String> withoutEffect) {
    var values = ConfigJson.fromJson(body, current);
    var changes = new LinkedHashMap<String, String>();
    for (var property : body.properties()) {
      var given = property.getKey();
      var key = given.substring(given.indexOf('.') + 1);
      var qualified = current.containsKey(key) || key.equals(given) ? "schedule." + key : given;
      var flag = new ConfigSource.Flag(given, qualified, Objects.requireNonNull(values.get(key)));
      DIALECT.translate(flag, withoutEffect).ifPresent(own -> changes.put(key, own.value()));
    }
    return changes;
  }

  /// TiDB sends no TTL. Older releases of BR do, with the same headers.
  private JsonResponse update(ServiceRequestContext context, JsonNode body) {
    var ttl = HttpApi.ttl(context);
    var withoutEffect = apply(body, ttl);
    boolean isFromTidb = ttl == null && TidbSetConfig.isSender(context.request().headers()::get);
    return isFromTidb && !withoutEffect.isEmpty()
        ? HttpApi.error(
            HttpStatus.valueOf(TidbSetConfig.WARNING_STATUS), ConfigDialect.warning(withoutEffect))
        : updated(withoutEffect);
  }

  /// Returns the keys without effect. A key's section prefix is optional, as the two sections share
  /// no key name.
  ///
  /// @param ttl the TTL, or null for a permanent change
  private Collection<String> apply(JsonNode body, @Nullable Duration ttl) {
    return driver.withCoordinator(scheduling -> {
      var settings = scheduling.settings();
      var current = settings.scheduleValues();
      current.putAll(settings.replicationValues());
      var withoutEffect = new TreeSet<String>();
      var changes = readChanges(body, current, withoutEffect);
      if (ttl == null) {
        settings.update(changes);
      } else {
        settings.update(changes, ttl);
      }
      return withoutEffect;
    });
  }

  private static JsonResponse updated(Collection<String> withoutEffect) {
    return HttpApi.ok(
        withoutEffect.isEmpty()
            ? UPDATED
            : UPDATED + " Warning: " + ConfigDialect.warning(withoutEffect));
  }
}
