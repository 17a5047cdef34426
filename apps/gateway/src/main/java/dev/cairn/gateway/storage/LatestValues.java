package dev.cairn.gateway.storage;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Reading;
import dev.cairn.gateway.mapping.Series;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The latest stored values of all devices, up to a limit. One thread updates them; any may read.
public final class LatestValues {
  /// The most that a device's latest values may take as one raw value. A store refuses 8 MiB.
  static final int DEVICE_BYTES_MAX = 4 << 20;

  /// So few series stay below [#DEVICE_BYTES_MAX], whatever their labels.
  private static final int UNMEASURED_SERIES_MAX = 500;

  /// The JSON of a [Latest] without its value.
  private static final int LATEST_BYTES = 400;

  private final GatewayConfig config;
  private final int seriesMax;
  private final int deviceSeriesMax;
  private final LatestPoints points;
  private LegacyOtlpSeries legacy = new LegacyOtlpSeries();
  private final Set<String> pinned;

  /// An inner map never changes.
  private final Map<String, Map<Series, Latest>> devices = new ConcurrentHashMap<>();

  private volatile int seriesCount;

  /// The `pinned` devices report only changes, so their old values are never dropped.
  public LatestValues(GatewayConfig config, Set<String> pinned) {
    this.config = config;
    this.pinned = pinned;
    this.seriesMax = config.maxSeries();
    this.deviceSeriesMax = config.maxSeriesPerDevice();
    this.points = new LatestPoints(config);
  }

  /// Called whenever the writer is able to take messages.
  void advanceTime(long monotonicNanos) {
    points.advanceTime(monotonicNanos);
  }

  public int seriesCount() {
    return seriesCount;
  }

  boolean contains(String device) {
    return devices.containsKey(device) || points.contains(device);
  }

  /// The values in the Prometheus text format.
  public ByteString format() {
    // The format wants the lines of one name together.
    var byName = new TreeMap<String, List<ByteString>>();
    BiConsumer<String, Reading.Value> add =
        (device, value) ->
            byName
                .computeIfAbsent(value.series().name(), _ -> new ArrayList<>())
                .add(line(device, value));
    // In the reverse order of the commit, so that no series appears together with its replacement.
    var served = points.served();
    new TreeMap<>(devices)
        .forEach((device, values) ->
            values.values().forEach(latest -> add.accept(device, latest.value())));
    served.forEach(point -> point.values().forEach(value -> add.accept(point.device(), value)));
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
    var times = new HashMap<String, Long>();
    devices.forEach((device, values) ->
        times.put(device, values.values().stream().mapToLong(Latest::nanos).max().orElse(0)));
    points.served().forEach(point -> times.merge(point.device(), point.nanos(), Math::max));
    times.forEach(action::accept);
  }

  /// An upper bound on the size of a value's JSON.
  static int storedBytes(Reading.Value value) {
    int bytes = 72 + value.series().name().length();
    for (var label : value.series().labels().entrySet()) {
      var text = label.getValue();
      bytes += label.getKey().length() + 6;
      for (int i = 0; i < text.length(); i++) {
        char c = text.charAt(i);
        bytes += c < ' ' || c > '~' ? 6 : c == '"' || c == '\\' ? 2 : 1;
      }
    }
    return bytes;
  }

  private static long storedBytes(Map<Series, Latest> values) {
    return values.values().stream()
        .mapToLong(each -> LATEST_BYTES + storedBytes(each.value()))
        .sum();
  }

  Update update() {
    return new Update();
  }

  /// Changes that readers see only after [#commit].
  final class Update {
    private final Map<String, Map<Series, Latest>> changed = new HashMap<>();
    private final Map<String, Long> bytesByDevice = new HashMap<>();
    private final LatestPoints.Update pointUpdate = points.update();

    /// Without those of OTLP points.
    private int count = seriesCount - pointUpdate.seriesCount();

    /// Reads what is stored.
    void load(DeviceStore store) {
      store.readLatest(this::add);
      var otlp = new OtlpStore(store);
      var trimmed = new HashSet<String>();
      otlp.read(point -> {
        if (pointUpdate.add(point, seriesMax - count) != null) {
          trimmed.add(point.device());
        }
      });
      otlp.write(Maps.filterKeys(changedPoints(), trimmed::contains));
      if (!config.otlp().addr().isEmpty()) {
        legacy = LegacyOtlpSeries.find(Maps.filterKeys(changed, d -> !pinned.contains(d)), otlp);
      }
    }

    /// Returns the reason if the point is not served, unless that is because a newer one is known.
    @Nullable Problem add(DataPoint point) {
      legacy.takeReplacedBy(point, this::remove);
      return pointUpdate.add(point, seriesMax - count);
    }

    /// Ends the OTLP series that have had no point for their timeout.
    void endSilentSeries() {
      pointUpdate.endSilent();
      if (points.hasRunForTimeout()) {
        legacy.takeVerified(this::remove);
      }
    }

    private void remove(String device, Latest latest) {
      if (edit(device).remove(latest.value().series(), latest)) {
        count--;
      }
    }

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
        if (isFull() || values.size() >= deviceSeriesMax || !reserve(device, values, next)) {
          return false;
        }
        count++;
      }
      edit(device).merge(series, next, Latest::merge);
      return true;
    }

    private boolean isFull() {
      return count + pointUpdate.seriesCount() >= seriesMax;
    }

    /// Returns false if the device's raw value would become too large.
    private boolean reserve(String device, Map<Series, Latest> values, Latest next) {
      if (values.size() < UNMEASURED_SERIES_MAX) {
        bytesByDevice.remove(device);
        return true;
      }
      long bytes =
          bytesByDevice.computeIfAbsent(device, _ -> storedBytes(values))
              + LATEST_BYTES
              + storedBytes(next.value());
      if (bytes > DEVICE_BYTES_MAX) {
        return false;
      }
      bytesByDevice.put(device, bytes);
      return true;
    }

    /// Where a limit is reached, drops the series without a value since `nanos`.
    void makeRoom(long nanos) {
      boolean isFull = isFull();
      devices.forEach((device, values) -> {
        if ((isFull || isNearLimit(values)) && !pinned.contains(device)) {
          values.forEach((series, latest) -> {
            if (latest.nanos() < nanos && edit(device).remove(series, latest)) {
              count--;
            }
          });
        }
      });
    }

    private boolean isNearLimit(Map<Series, Latest> values) {
      return values.size() >= deviceSeriesMax
          || (values.size() >= UNMEASURED_SERIES_MAX
              && storedBytes(values) > DEVICE_BYTES_MAX * 0.99);
    }

    private Map<Series, Latest> edit(String device) {
      return changed.computeIfAbsent(
          device, _ -> new LinkedHashMap<>(devices.getOrDefault(device, Map.of())));
    }

    /// All values of each changed device.
    Map<String, Map<Series, Latest>> changed() {
      return changed;
    }

    /// All OTLP points of each device where they have changed.
    Map<String, List<DataPoint>> changedPoints() {
      return pointUpdate.changed();
    }

    void commit() {
      changed.forEach(
          (device, values) -> devices.compute(device, (_, _) -> values.isEmpty() ? null : values));
      pointUpdate.commit();
      seriesCount = count + pointUpdate.seriesCount();
    }
  }
}
