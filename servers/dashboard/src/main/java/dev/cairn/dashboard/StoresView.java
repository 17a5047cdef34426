package dev.cairn.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.cairn.base.env.Clock;
import dev.cairn.dashboard.history.StoreSeries;
import dev.cairn.dashboard.history.StoreSeries.Measure;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/// Each store's rates over time.
record StoresView(StoreActivities activities, Clock clock) implements DashboardView {
  private static final int POINTS = 120;
  private static final long STEP_MILLIS_MIN = 5_000;

  record Charts(long stepMillis, List<Long> time, List<Lines> stores) {}

  record Lines(String id, Map<Measure, ArrayNode> values) {}

  @Override
  public Charts answer(ViewRequest request) {
    long window =
        TimeUnit.MINUTES.toMillis(
            request.integer("minutes", 15, 5, (int) StoreSeries.RETENTION.toMinutes()));
    long step = Math.max(STEP_MILLIS_MIN, window / POINTS);
    int count = (int) (window / step);
    // The current step is left out, as only some stores have reported in it.
    long first = (clock.wallMillis() / step - count) * step;
    var stores = new ArrayList<Lines>();
    for (var store : activities.all()) {
      var values = new EnumMap<Measure, ArrayNode>(Measure.class);
      for (var measure : Measure.values()) {
        values.put(
            measure,
            HistoryViews.numbers(
                store.series().means(measure, first, step, count), Double::doubleValue));
      }
      stores.add(new Lines(store.store(), values));
    }
    return new Charts(
        step, LongStream.range(0, count).mapToObj(i -> first + i * step).toList(), stores);
  }
}
