package dev.cairn.pd.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Config overrides that expire after a TTL. Tools that throttle PD while they run (BR, Lightning)
/// keep renewing them, so nothing needs resetting if the tool dies. They are persisted to survive a
/// PD leader change. Not thread-safe.
public final class PassingValues {
  private static final Logger log = LoggerFactory.getLogger(PassingValues.class);

  private final MetaStore meta;
  private final Clock clock;
  private final String group;
  private final TreeMap<String, Value> values = new TreeMap<>();
  private Map<String, String> now = Map.of();

  private record Value(String text, long untilMillis) {}

  /// Loads the group's overrides from `meta`, where each is `<expiry in Unix ms> <text>`.
  public PassingValues(MetaStore meta, Clock clock, String group) {
    this.meta = meta;
    this.clock = clock;
    this.group = group;
    for (var pair : meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)) {
      var kept = new String(pair.value(), UTF_8).split(" ", 2);
      values.put(MetaKeys.name(pair.key()), new Value(kept[1], Long.parseLong(kept[0])));
    }
    show();
  }

  private void show() {
    now =
        values.entrySet().stream()
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, one -> one.getValue().text));
  }

  /// The unexpired overrides, by name.
  public Map<String, String> now() {
    if (!values.isEmpty()) {
      long millis = clock.wallMillis();
      if (values.values().removeIf(value -> value.untilMillis <= millis)) {
        show();
      }
    }
    return now;
  }

  /// The remaining TTL of an override.
  public Duration left(String name) {
    var value = values.get(name);
    return Duration.ofMillis(value == null ? 0 : value.untilMillis - clock.wallMillis());
  }

  /// Sets overrides with a TTL; a zero TTL removes them. Durable when this returns.
  public void put(Map<String, String> changes, Duration time) {
    long until = clock.wallMillis() + time.toMillis();
    changes.forEach((name, text) -> values.put(name, new Value(text, until)));
    show();
    var holding = now();
    var batch = new MetaBatch();
    meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)
        .forEach(pair -> batch.delete(pair.key()));
    for (String name : holding.keySet()) {
      var value = values.get(name);
      if (value != null) {
        var text = value.untilMillis + " " + value.text;
        batch.put(MetaKeys.setting(group, name), text.getBytes(UTF_8));
      }
    }
    meta.apply(batch);
    log.atInfo()
        .addKeyValue("group", group)
        .addKeyValue("changes", changes)
        .addKeyValue("seconds", time.toSeconds())
        .log("config override set with TTL");
  }
}
