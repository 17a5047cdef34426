package dev.cairn.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.cairn.base.env.Clock;
import dev.cairn.dashboard.history.Event;
import dev.cairn.dashboard.history.EventList;
import dev.cairn.dashboard.history.Flow;
import dev.cairn.dashboard.history.HeatMap;
import dev.cairn.dashboard.history.History;
import dev.cairn.dashboard.history.Recovery;
import dev.cairn.dashboard.history.Series;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The views of the history: `series`, `heatmap` and `events`. Thread-safe.
final class HistoryViews {
  private static final int MINUTES_DEFAULT = 15;
  private static final int MINUTES_MIN = 5;
  private static final int MINUTES_MAX = 24 * 60;
  private static final double THOUSAND = 1000;

  private final History history;
  private final PlacementDriver driver;
  private final Clock clock;

  record SeriesJson(
      long stepMillis,
      List<Long> time,
      ArrayNode readOps,
      ArrayNode writeOps,
      ArrayNode readBytes,
      ArrayNode writeBytes,
      ArrayNode readP50,
      ArrayNode readP99,
      ArrayNode writeP50,
      ArrayNode writeP99) {}

  record HeatMapJson(
      List<Long> times,
      List<KeyJson> keys,
      List<Integer> regions,
      List<List<HeatMap.Rows>> joined,
      ArrayNode readBytes,
      ArrayNode writeBytes,
      ArrayNode readKeys,
      ArrayNode writeKeys) {}

  record EventsJson(
      List<EventJson> events, List<RecoveryJson> recoveries, long recoveriesOmitted) {}

  record EventJson(long time, String kind, String severity, @Nullable String store, String text) {}

  record RecoveryJson(
      long time,
      String region,
      String from,
      @Nullable String to,
      String cause,
      String state,
      double seconds) {}

  private HistoryViews(History history, PlacementDriver driver, Clock clock) {
    this.driver = driver;
    this.history = history;
    this.clock = clock;
  }

  /// The views by name. `clock` is the one that the history is recorded with.
  static Map<String, DashboardView> of(History history, PlacementDriver driver, Clock clock) {
    var views = new HistoryViews(history, driver, clock);
    return Map.of("series", views::series, "heatmap", views::heatMap, "events", views::events);
  }

  private SeriesJson series(ViewRequest request) {
    var series = Series.of(history, clock.wallMillis(), window(request));
    var points = series.points();
    return new SeriesJson(
        series.stepMillis(),
        points.stream().map(Series.Point::time).toList(),
        numbers(points, point -> point.reads().perSecond()),
        numbers(points, point -> point.writes().perSecond()),
        numbers(points, point -> point.reads().bytesPerSecond()),
        numbers(points, point -> point.writes().bytesPerSecond()),
        numbers(points, point -> point.reads().p50Millis()),
        numbers(points, point -> point.reads().p99Millis()),
        numbers(points, point -> point.writes().p50Millis()),
        numbers(points, point -> point.writes().p99Millis()));
  }

  private HeatMapJson heatMap(ViewRequest request) {
    var map = HeatMap.of(history, driver, clock.wallMillis(), window(request));
    return new HeatMapJson(
        map.times(),
        request.keys(map.keys()),
        map.regions(),
        map.joined(),
        matrix(map, Flow::readBytes),
        matrix(map, Flow::writeBytes),
        matrix(map, Flow::readKeys),
        matrix(map, Flow::writeKeys));
  }

  private EventsJson events(ViewRequest request) {
    long now = clock.wallMillis();
    var list = EventList.of(history, now, window(request));
    return new EventsJson(
        list.events().stream().map(HistoryViews::toJson).toList(),
        list.recoveries().stream().map(recovery -> toJson(recovery, now)).toList(),
        list.recoveriesOmitted());
  }

  private static EventJson toJson(Event event) {
    return new EventJson(
        event.time(),
        name(event.kind(), '-'),
        name(event.severity(), '-'),
        storeId(event.store()),
        event.text());
  }

  private static RecoveryJson toJson(Recovery recovery, long now) {
    return new RecoveryJson(
        recovery.time(),
        Long.toUnsignedString(recovery.region()),
        Long.toUnsignedString(recovery.from()),
        storeId(recovery.to()),
        name(recovery.cause(), ' '),
        name(recovery.state(), ' '),
        recovery.millis(now) / THOUSAND);
  }

  private static Duration window(ViewRequest request) {
    return Duration.ofMinutes(
        request.integer("minutes", MINUTES_DEFAULT, MINUTES_MIN, MINUTES_MAX));
  }

  private static String name(Enum<?> constant, char separator) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', separator);
  }

  private static @Nullable String storeId(long store) {
    return store == 0 ? null : Long.toUnsignedString(store);
  }

  private static ArrayNode matrix(HeatMap map, ToDoubleFunction<Flow> measure) {
    var columns = JsonNodeFactory.instance.arrayNode();
    map.columns()
        .forEach(column -> columns.add(column.isEmpty() ? null : numbers(column, measure)));
    return columns;
  }

  /// The values, rounded to keep the response small, with null for NaN.
  static <T> ArrayNode numbers(List<T> items, ToDoubleFunction<T> measure) {
    var numbers = JsonNodeFactory.instance.arrayNode(items.size());
    for (var item : items) {
      double value = measure.applyAsDouble(item);
      if (Double.isNaN(value)) {
        numbers.addNull();
      } else if (value == 0 || value >= THOUSAND) {
        numbers.add(Math.round(value));
      } else {
        numbers.add(Math.rint(value * THOUSAND) / THOUSAND);
      }
    }
    return numbers;
  }
}
