package dev.cairn.server.config;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.TidbSetConfig;
import dev.cairn.net.json.Json;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The HTTP routes that read and change a store's configuration.
///
/// | request | response |
/// |---|---|
/// | `GET /config` | the configuration in effect |
/// | `GET /config/changed` | the online changes |
/// | `POST /config` with `{"log.level": "debug"}` | the changed keys that need a restart |
///
/// A null value restores the startup value. The response's `warning` names any keys without effect
/// and any sizes that were capped. TiDB gets an error status unless the change is fully in effect;
/// see [TidbSetConfig].
public final class SettingsRoutes {
  private static final String TASK_FLUSH_INTERVAL_DEFAULT = "30s";

  /// TiKV's current names of the settings that have another name in Cairn.
  private static final List<String> TIKV_NAMES =
      List.of("readpool.unified.max-thread-count", "server.graceful-shutdown-timeout");

  /// The outcome of an accepted change.
  ///
  /// @param warnings about the keys that never take effect as given
  private record Outcome(List<String> afterRestart, List<String> warnings) {
    StatusReply toJson() {
      var reply = Json.MAPPER.createObjectNode();
      reply.set("after_restart", Json.MAPPER.valueToTree(afterRestart));
      if (!warnings.isEmpty()) {
        reply.put("warning", String.join("; ", warnings));
      }
      return StatusReply.json(reply.toString());
    }

    StatusReply forTidb() {
      var all = new ArrayList<>(warnings);
      afterRestart.forEach(
          key -> all.add(key + " is saved, and takes effect when the store restarts"));
      return all.isEmpty()
          ? toJson()
          : StatusReply.text(TidbSetConfig.WARNING_STATUS, String.join("; ", all));
    }
  }

  private record ChangeHandler(LiveSettings settings) implements StatusRoute.Handler {
    @Override
    public StatusReply answer(String body) {
      return respond(body, Outcome::toJson);
    }

    @Override
    public StatusReply answerTidb(String body) {
      return respond(body, Outcome::forTidb);
    }

    private StatusReply respond(String body, Function<Outcome, StatusReply> render) {
      try {
        return render.apply(change(settings, body));
      } catch (CairnException failure) {
        int status = failure.code() == ErrorCode.CONFIG_INVALID ? 400 : 500;
        return StatusReply.text(status, failure.getMessage() + "\n");
      }
    }
  }

  private SettingsRoutes() {}

  public static List<StatusRoute> of(LiveSettings settings) {
    return List.of(
        StatusRoutes.config(() -> show(settings)).with(new ChangeHandler(settings)),
        new StatusRoute(
            "/config/changed",
            _ -> StatusReply.json(Json.MAPPER.valueToTree(settings.changed()).toString())));
  }

  /// Adds TiKV's `log-backup.max-flush-interval`, without which TiDB logs warnings every minute. In
  /// Cairn the interval belongs to the log backup task, so this is only a task's default.
  private static String show(LiveSettings settings) {
    try {
      var json = Json.MAPPER.readTree(ConfigText.toJson(settings.get()));
      settings
          .sizesInUse()
          .forEach((key, size) -> set(json, key, TextNode.valueOf(size.toString())));
      for (var name : TIKV_NAMES) {
        set(json, name, json.at(pointer(TikvDialect.INSTANCE.ownName(name))));
      }
      json.withObjectProperty("log-backup").put("max-flush-interval", TASK_FLUSH_INTERVAL_DEFAULT);
      // Otherwise `br log start` advises setting it. This way it gets PD's refusal, with the
      // reason.
      json.withObjectProperty("log-backup").put("enable", true);
      return json.toString();
    } catch (JsonProcessingException e) {
      throw new CairnException(ErrorCode.BUG, "the configuration is not valid JSON", e);
    }
  }

  private static JsonPointer pointer(String key) {
    return JsonPointer.compile("/" + key.replace('.', '/'));
  }

  private static void set(JsonNode json, String key, JsonNode value) {
    var path = pointer(key);
    json.withObject(path.head()).set(path.last().getMatchingProperty(), value);
  }

  private static Outcome change(LiveSettings settings, String body) {
    var withoutEffect = new TreeSet<String>();
    var changes = translate(parseChanges(body), withoutEffect);

    var afterRestart = settings.change(changes);
    var warnings = new ArrayList<String>();
    if (!withoutEffect.isEmpty()) {
      warnings.add(ConfigDialect.warning(withoutEffect));
    }
    settings
        .sizesInUse()
        .forEach((key, inUse) -> {
          var given = changes.get(key);
          long bytes = given == null ? 0 : ByteSize.parse(given).bytes();
          if (bytes != 0 && bytes != inUse.bytes() && !afterRestart.contains(key)) {
            warnings.add(
                "%s is saved as %s, but the store's memory limits make it %s"
                    .formatted(key, given, inUse));
          }
        });
    return new Outcome(afterRestart, warnings);
  }

  private static Map<String, @Nullable String> translate(
      Map<String, @Nullable String> changes, Collection<String> withoutEffect) {
    var own = new LinkedHashMap<String, @Nullable String>();
    changes.forEach((key, value) -> {
      if (value == null) {
        own.put(TikvDialect.INSTANCE.ownName(key), null);
      } else {
        TikvDialect.INSTANCE
            .translate(new ConfigSource.Flag(key, key, value), withoutEffect)
            .ifPresent(setting -> own.put(setting.key(), setting.value()));
      }
    });
    return own;
  }

  private static Map<String, @Nullable String> parseChanges(String body) {
    try {
      var changes = new LinkedHashMap<String, @Nullable String>();
      for (var property : Json.MAPPER.readTree(body).properties()) {
        if (property.getValue().isContainerNode()) {
          throw new CairnException(
              ErrorCode.CONFIG_INVALID,
              property.getKey() + " must be a string, a number, true, false or null");
        }
        changes.put(
            property.getKey(), property.getValue().isNull() ? null : property.getValue().asText());
      }
      if (!changes.isEmpty()) {
        return changes;
      }
    } catch (JsonProcessingException malformed) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the request body is not JSON: " + malformed.getOriginalMessage(),
          malformed);
    }
    throw new CairnException(
        ErrorCode.CONFIG_INVALID,
        "no settings given; send a JSON object such as {\"log.level\": \"debug\"}");
  }
}
