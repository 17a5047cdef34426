package dev.cairn.pd.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Config overrides that expire after a TTL. Tools that throttle PD while they run (BR, Lightning)
/// keep renewing them, so nothing needs resetting if the tool dies. They are persisted to survive a
/// PD leader change. Not thread-safe.
public final class TtlConfig {
  private static final Logger log = LoggerFactory.getLogger(TtlConfig.class);

  private final MetaStore meta;
  private final Clock clock;
  private final String group;
  private final TreeMap<String, Value> values = new TreeMap<>();
  private Map<String, String> active = Map.of();

  private record Value(String text, long expiresAtMillis) {}

  /// Loads the group's overrides from `meta`, where each is `<expiry in Unix ms> <text>`.
  public TtlConfig(MetaStore meta, Clock clock, String group) {
    this.meta = meta;
    this.clock = clock;
    this.group = group;
    for (var pair : meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)) {
      var fields = new String(pair.value(), UTF_8).split(" ", 2);
      values.put(MetaKeys.name(pair.key()), new Value(fields[1], Long.parseLong(fields[0])));
    }
    rebuildActive();
  }

  private void rebuildActive() {
    active =
        values.entrySet().stream()
            .collect(
                Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> entry.getValue().text));
  }

  /// The unexpired overrides, by name.
  public Map<String, String> active() {
    if (!values.isEmpty()) {
      long millis = clock.wallMillis();
      if (values.values().removeIf(value -> value.expiresAtMillis <= millis)) {
        rebuildActive();
      }
    }
    return active;
  }

  /// The remaining TTL of an override.
  public Duration remainingTtl(String name) {
    var value = values.get(name);
    return Duration.ofMillis(value == null ? 0 : value.expiresAtMillis - clock.wallMillis());
  }

  /// Sets overrides with a TTL; a zero TTL removes them. Durable when this returns.
  public void put(Map<String, String> changes, Duration ttl) {
    long until = clock.wallMillis() + ttl.toMillis();
    changes.forEach((name, text) -> values.put(name, new Value(text, until)));
    rebuildActive();
    var unexpired = active();
    var batch = new MetaBatch();
    meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)
        .forEach(pair -> batch.delete(pair.key()));
    for (String name : unexpired.keySet()) {
      var value = values.get(name);
      if (value != null) {
        var text = value.expiresAtMillis + " " + value.text;
        batch.put(MetaKeys.setting(group, name), text.getBytes(UTF_8));
      }
    }
    meta.apply(batch);
    log.atInfo()
        .addKeyValue("group", group)
        .addKeyValue("changes", changes)
        .addKeyValue("seconds", ttl.toSeconds())
        .log("config override set with TTL");
  }
}
