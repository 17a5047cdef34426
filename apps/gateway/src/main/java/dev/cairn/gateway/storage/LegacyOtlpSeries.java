package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import dev.cairn.gateway.storage.OtlpStore.ReadingKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// The OTLP series that release 0.3 stored among the latest values of the other sources, without a
/// mark. They have to end, since the same streams now have more labels. For one thread.
///
/// The id of an OTLP reading is the hash of its values, and that of an MQTT reading is not, so a
/// series is *verified* by hashing its reading. If retention has deleted that, the series ends only
/// when OTLP delivers its name for the same device.
final class LegacyOtlpSeries {
  private record Name(String device, String name) {}

  private record Found(String device, Latest latest) {}

  private final Map<Name, List<Found>> byReplacement = new HashMap<>();
  private final List<Found> verified = new ArrayList<>();

  /// `devices` must leave out those of OPC UA.
  static LegacyOtlpSeries find(Map<String, Map<Series, Latest>> devices, OtlpStore store) {
    var byReading = new HashMap<ReadingKey, List<Latest>>();
    devices.forEach((device, values) -> {
      for (var latest : values.values()) {
        var key = new ReadingKey(device, latest.nanos(), latest.ids().getFirst());
        byReading.computeIfAbsent(key, _ -> new ArrayList<>()).add(latest);
      }
    });
    var isOtlp = new HashMap<ReadingKey, Boolean>();
    store.readHistory(byReading.keySet(), (key, values) -> isOtlp.put(key, isHashOf(key, values)));
    var legacy = new LegacyOtlpSeries();
    byReading.forEach((key, series) -> {
      var verdict = isOtlp.get(key);
      if (verdict == null) {
        legacy.add(
            key.device(), series, isHashOf(key, series.stream().map(Latest::value).toList()));
      } else if (verdict) {
        legacy.add(key.device(), series, true);
      }
    });
    return legacy;
  }

  private static boolean isHashOf(ReadingKey key, List<Reading.Value> values) {
    return Reading.of(key.device(), key.nanos(), values).id() == key.id();
  }

  private void add(String device, List<Latest> series, boolean isVerified) {

    for (var latest : series) {
      var found = new Found(device, latest);
      byReplacement
          .computeIfAbsent(new Name(device, latest.value().series().name()), _ -> new ArrayList<>())
          .add(found);
      if (isVerified) {
        verified.add(found);
      }
    }
  }

  /// Passes the series that end because of this point, with their devices.
  void takeReplacedBy(DataPoint point, BiConsumer<String, Latest> end) {
    if (byReplacement.isEmpty()) {
      return;
    }
    for (var value : point.values()) {
      var replaced = byReplacement.remove(new Name(point.device(), value.series().name()));
      if (replaced != null) {
        replaced.forEach(found -> end.accept(found.device, found.latest));
      }
    }
  }

  /// Passes the verified series, once.
  void takeVerified(BiConsumer<String, Latest> end) {
    verified.forEach(found -> end.accept(found.device, found.latest));
    verified.clear();
  }
}
