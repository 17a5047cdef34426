package dev.cairn.gateway.storage;

import com.google.common.collect.Maps;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.Series;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The latest point of each OTLP stream. One thread updates them; any may read.
///
/// A stream ends with a point that has no value, or when no newer point arrives for the timeout.
/// The end is remembered for a while, so that a late retry does not undo it.
///
/// Timeouts run on *working time*, which starts with the process and passes only while the writer
/// takes messages. So neither a sender's clock nor an outage ends a stream.
final class LatestPoints {
  /// A working writer comes back sooner than this.
  private static final long STEP_NANOS_MAX = Duration.ofSeconds(3).toNanos();

  /// Longer than exporters retry by default.
  private static final long END_KEPT_NANOS = Duration.ofMinutes(10).toNanos();

  /// These take up to 1 MiB of the device's raw value, besides its series.
  private static final int DEVICE_ENDS_MAX = 10_000;

  private static final int ENDS_MAX = 100_000;

  /// The JSON of a point without its values.
  private static final int POINT_BYTES = 80;

  private final GatewayConfig config;
  private final long timeoutNanos;

  /// A device in this map never changes.
  private final Map<String, Device> devices = new ConcurrentHashMap<>();

  private int committedSeries;
  private int committedEnds;
  private long workingNanos;
  private @Nullable Long lastStep;

  /// @param arrival in working time
  private record Entry(DataPoint point, long arrival) {}

  private static final class Device {
    final Map<Long, Entry> streams = new LinkedHashMap<>();
    final Set<Series> series = new HashSet<>();
    int ends;
    long bytes;

    Device copy() {
      var copy = new Device();
      copy.streams.putAll(streams);
      copy.series.addAll(series);
      copy.ends = ends;
      copy.bytes = bytes;
      return copy;
    }

    List<DataPoint> points() {
      return streams.values().stream().map(Entry::point).toList();
    }
  }

  LatestPoints(GatewayConfig config) {
    this.config = config;
    this.timeoutNanos = config.otlp().seriesTimeout().toNanos();
  }

  void advanceTime(long monotonicNanos) {
    if (lastStep != null) {
      workingNanos += Math.min(monotonicNanos - lastStep, STEP_NANOS_MAX);
    }
    lastStep = monotonicNanos;
  }

  boolean hasRunForTimeout() {
    return workingNanos >= timeoutNanos;
  }

  boolean contains(String device) {
    return devices.containsKey(device);
  }

  /// The points with values, by device.
  List<DataPoint> served() {
    return new TreeMap<>(devices)
        .values().stream()
            .flatMap(device -> device.points().stream())
            .filter(point -> !point.isEnd())
            .toList();
  }

  Update update() {
    return new Update();
  }

  private static long storedBytes(DataPoint point) {
    return point.isEnd()
        ? 0
        : POINT_BYTES + point.values().stream().mapToLong(LatestValues::storedBytes).sum();
  }

  /// Changes that readers see only after [#commit].
  final class Update {
    private final Map<String, Device> changed = new HashMap<>();
    private int seriesCount = committedSeries;
    private int endCount = committedEnds;

    int seriesCount() {
      return seriesCount;
    }

    /// Returns the reason if the point is not served, unless that is because a newer one is known.
    ///
    /// @param seriesMax what the other sources leave of `max-series`
    @Nullable Problem add(DataPoint point, int seriesMax) {
      var device = edit(point.device());
      var previous = device.streams.get(point.stream());
      if (previous != null) {
        if (!replaces(point, previous.point)) {
          return null;
        }
        remove(device, previous.point);
      }
      var refusal = point.isEnd() ? null : refusal(device, point, seriesMax);
      if (refusal == null) {
        put(device, point);
      } else if (previous != null) {
        put(device, previous.point.toEnd());
      }
      return refusal;
    }

    private static boolean replaces(DataPoint next, DataPoint previous) {
      return next.nanos() == previous.nanos()
          ? !previous.isEnd() && !next.equals(previous)
          : next.nanos() > previous.nanos();
    }

    private @Nullable Problem refusal(Device device, DataPoint point, int seriesMax) {
      int count = point.values().size();
      if (point.values().stream().anyMatch(value -> device.series.contains(value.series()))) {
        return point.problem(
            Problem.Reason.UNDECODABLE, "another metric has the same series; rename one of them");
      }
      String limit;
      if (seriesCount + count > seriesMax) {
        limit = "max-series = " + config.maxSeries();
      } else if (device.series.size() + count > config.maxSeriesPerDevice()) {
        limit = "max-series-per-device = " + config.maxSeriesPerDevice();
      } else if (device.bytes + storedBytes(point) > LatestValues.DEVICE_BYTES_MAX) {
        limit =
            "the fixed limit of %d MiB for a device's series; see otlp.device-attributes"
                .formatted(LatestValues.DEVICE_BYTES_MAX >> 20);
      } else {
        return null;
      }
      return point.problem(
          Problem.Reason.SERIES_LIMIT,
          "a point goes only into the history, as it exceeds " + limit);
    }

    /// Ends the silent streams, and forgets old ends.
    void endSilent() {
      devices.forEach((name, committed) -> {
        for (var entry : committed.streams.values()) {
          var point = entry.point;
          if (workingNanos - entry.arrival >= (point.isEnd() ? END_KEPT_NANOS : timeoutNanos)
              && entry.equals(edit(name).streams.get(point.stream()))) {
            remove(edit(name), point);
            if (!point.isEnd()) {
              put(edit(name), point.toEnd());
            }
          }
        }
      });
    }

    private void put(Device device, DataPoint point) {
      if (point.isEnd() && (device.ends >= DEVICE_ENDS_MAX || endCount >= ENDS_MAX)) {
        return;
      }
      device.streams.put(point.stream(), new Entry(point, workingNanos));
      point.values().forEach(value -> device.series.add(value.series()));
      count(device, point, 1);
    }

    private void remove(Device device, DataPoint point) {
      device.streams.remove(point.stream());
      point.values().forEach(value -> device.series.remove(value.series()));
      count(device, point, -1);
    }

    private void count(Device device, DataPoint point, int sign) {
      device.bytes += sign * storedBytes(point);
      seriesCount += sign * point.values().size();
      if (point.isEnd()) {
        device.ends += sign;
        endCount += sign;
      }
    }

    private Device edit(String name) {
      return changed.computeIfAbsent(name, _ -> devices.getOrDefault(name, new Device()).copy());
    }

    /// All points of each changed device.
    Map<String, List<DataPoint>> changed() {
      return Maps.transformValues(changed, Device::points);
    }

    void commit() {
      changed.forEach((name, device) ->
          devices.compute(name, (_, _) -> device.streams.isEmpty() ? null : device));
      committedSeries = seriesCount;
      committedEnds = endCount;
    }
  }
}
