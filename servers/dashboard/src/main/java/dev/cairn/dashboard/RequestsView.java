package dev.cairn.dashboard;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The stores' failed and slow requests, and the keys that transactions contend for.
record RequestsView(StoreActivities activities) implements DashboardView {
  private static final int ROWS_MAX = 50;
  private static final double NANOS_PER_MILLI = 1e6;

  record Requests(List<Failure> failures, List<Slow> slow, List<Contended> contended) {}

  record Failure(String store, String type, String reason, long count, boolean error) {}

  record Slow(
      String store,
      long time,
      String type,
      String client,
      String region,
      double millis,
      String stage,
      double stageMillis) {}

  record Contended(
      String store, KeyJson key, String region, long count, long time, List<String> clients) {}

  @Override
  public Requests answer(ViewRequest request) {
    var failures = new ArrayList<Failure>();
    var slow = new ArrayList<Slow>();
    var contended = new ArrayList<Contended>();
    for (var reported : activities.all()) {
      var store = reported.store();
      for (var total : reported.latest().getFailuresList()) {
        failures.add(
            new Failure(
                store, total.getType(), total.getReason(), total.getCount(), total.getIsError()));
      }
      for (var one : reported.latest().getSlowRequestsList()) {
        slow.add(
            new Slow(
                store,
                one.getUnixMs(),
                one.getType(),
                one.getClient(),
                Long.toUnsignedString(one.getRegionId()),
                one.getNanos() / NANOS_PER_MILLI,
                one.getLongestStage(),
                one.getLongestStageNanos() / NANOS_PER_MILLI));
      }
      for (var entry : reported.latest().getContendedKeysList()) {
        contended.add(
            new Contended(
                store,
                request.reportedKey(entry.getKey()),
                Long.toUnsignedString(entry.getRegionId()),
                entry.getCount(),
                entry.getLastUnixMs(),
                entry.getClientsList()));
      }
    }
    return new Requests(
        top(failures, Comparator.comparing(Failure::error).thenComparingLong(Failure::count)),
        top(slow, Comparator.comparingLong(Slow::time)),
        top(contended, Comparator.comparingLong(Contended::count)));
  }

  private static <T> List<T> top(List<T> rows, Comparator<T> rank) {
    return rows.stream().sorted(rank.reversed()).limit(ROWS_MAX).toList();
  }
}
