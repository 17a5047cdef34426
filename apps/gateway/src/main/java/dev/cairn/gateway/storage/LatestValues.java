package dev.cairn.gateway.storage;

import com.google.protobuf.ByteString;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjLongConsumer;

/// The latest stored values of all devices, up to a limit. One thread updates them; any may read.
public final class LatestValues {
  private final int seriesMax;
  private final Set<String> pinned;

  /// An inner map never changes.
  private final Map<String, Map<Series, Latest>> devices = new ConcurrentHashMap<>();

  private volatile int seriesCount;

  /// The `pinned` devices report only changes, so their old values are never dropped.
  public LatestValues(int seriesMax, Set<String> pinned) {
    this.pinned = pinned;
    this.seriesMax = seriesMax;
  }

  public int seriesCount() {
    return seriesCount;
  }

  boolean contains(String device) {
    return devices.containsKey(device);
  }

  /// The values in the Prometheus text format.
  public ByteString format() {
    // The format wants the lines of one name together.
    var byName = new TreeMap<String, List<ByteString>>();
    new TreeMap<>(devices)
        .forEach((device, values) ->
            values.forEach((series, latest) ->
                byName
                    .computeIfAbsent(series.name(), _ -> new ArrayList<>())
                    .add(line(device, latest.value()))));
    return ByteString.copyFrom(byName.values().stream().flatMap(List::stream).toList());
  }

  private static ByteString line(String device, Reading.Value value) {
    return ByteString.copyFromUtf8(
        value.series().format(device)
            + " "
            + Double.toString(value.number()).replace("Infinity", "Inf")
            + "\n");
  }

  /// Passes each device with the time of its latest value, in nanoseconds.
  public void forEachDevice(ObjLongConsumer<String> action) {
    devices.forEach((device, values) ->
        action.accept(device, values.values().stream().mapToLong(Latest::nanos).max().orElse(0)));
  }

  Update update() {
    return new Update();
  }

  /// Changes that readers see only after [#commit].
  final class Update {
    private final Map<String, Map<Series, Latest>> changed = new HashMap<>();
    private int count = seriesCount;

    /// Returns false if a limit left out a value.
    boolean add(Reading reading) {
      boolean isWhole = true;
      var ids = List.of(reading.id());
      for (var value : reading.values()) {
        isWhole &= add(reading.device(), new Latest(value, reading.nanos(), ids));
      }
      return isWhole;
    }

    boolean add(String device, Latest next) {
      var values = changed.getOrDefault(device, devices.getOrDefault(device, Map.of()));
      var series = next.value().series();
      if (!values.containsKey(series)) {
        if (count >= seriesMax || values.size() >= Reading.VALUES_MAX) {
          return false;
        }
        count++;
      }
      edit(device).merge(series, next, Latest::merge);
      return true;
    }

    /// Where a limit is reached, drops the series without a value since `nanos`.
    void makeRoom(long nanos) {
      boolean isFull = count >= seriesMax;
      devices.forEach((device, values) -> {
        if ((isFull || values.size() >= Reading.VALUES_MAX) && !pinned.contains(device)) {
          values.forEach((series, latest) -> {
            if (latest.nanos() < nanos && edit(device).remove(series, latest)) {
              count--;
            }
          });
        }
      });
    }

    private Map<Series, Latest> edit(String device) {
      return changed.computeIfAbsent(
          device, _ -> new LinkedHashMap<>(devices.getOrDefault(device, Map.of())));
    }

    /// All values of each changed device.
    Map<String, Map<Series, Latest>> changed() {
      return changed;
    }

    void commit() {
      changed.forEach(
          (device, values) -> devices.compute(device, (_, _) -> values.isEmpty() ? null : values));
      seriesCount = count;
    }
  }
}
