package dev.cairn.gateway.storage;

import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// What OTLP adds to a [DeviceStore]: one raw value with the latest points of a device. Blocking;
/// every write can be repeated.
///
/// ```
/// PREFIX "v1/" hash "/" device 0x00 "o"    [{"stream", "nanos", "values": [value, ...]}, ...]
/// ```
public record OtlpStore(DeviceStore store) {

  record Stored(long stream, long nanos, List<Reading.Value> values) {}

  /// The key of a reading in the history.
  record ReadingKey(String device, long nanos, long id) {}

  void read(Consumer<DataPoint> action) {
    store.getAll(
        store.devices(),
        this::key,
        (device, pair) -> {
          for (var point : Records.decode(pair, Stored[].class)) {
            action.accept(new DataPoint(device, point.stream, point.nanos, point.values));
          }
        });
  }

  void write(Map<String, List<DataPoint>> pointsByDevice) {
    if (pointsByDevice.isEmpty()) {
      return;
    }
    var pairs = new ArrayList<KeyValue>();
    var emptied = new ArrayList<String>();
    pointsByDevice.forEach((device, points) -> {
      if (points.isEmpty()) {
        emptied.add(key(device));
      } else {
        pairs.add(
            Records.encode(
                key(device),
                points.stream()
                    .map(point -> new Stored(point.stream(), point.nanos(), point.values()))
                    .toList()));
      }
    });
    store.raw().batchPut(pairs);
    store.raw().batchDelete(emptied.toArray(String[]::new));
  }

  /// Passes the values of those readings that the history still has.
  void readHistory(
      Collection<ReadingKey> keys, BiConsumer<ReadingKey, List<Reading.Value>> action) {
    store.getAll(
        keys,
        key -> store.historyKey(key.device, key.nanos) + HexFormat.of().toHexDigits(key.id),
        (key, pair) -> action.accept(key, List.of(Records.decode(pair, Reading.Value[].class))));
  }

  /// The devices whose history begins with a value of this service, oldest first. It reads one key
  /// of every device.
  public List<String> devicesOf(String service) {
    var byTime = new TreeMap<String, String>();
    for (var device : store.devices()) {
      var history = Range.of(store.historyKey(device, 0), store.historyKey(device, Long.MAX_VALUE));
      for (var first : store.raw().scan(history).limit(1).toList()) {
        if (List.of(Records.decode(first, Reading.Value[].class)).stream()
            .anyMatch(value -> service.equals(value.series().labels().get(Series.SERVICE)))) {
          byTime.put(first.keyString().substring(store.base(device).length()) + device, device);
        }
      }
    }
    return List.copyOf(byTime.values());
  }

  private String key(String device) {
    return store.base(device) + "o";
  }
}
