package dev.cairn.dashboard;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The stores' failed and slow requests, and the keys that transactions contend for.
record RequestsView(StoreActivities activities, Keyspaces keyspaces) implements DashboardView {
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

  /// @param store the last to report the key, as is `region`
  record Contended(
      String store,
      @Nullable String keyspace,
      KeyJson key,
      String region,
      long count,
      long time,
      List<String> clients) {
    private Contended plus(Contended other) {
      var last = other.time > time ? other : this;
      return new Contended(
          last.store,
          keyspace,
          key,
          last.region,
          count + other.count,
          last.time,
          Stream.concat(clients.stream(), other.clients.stream()).distinct().toList());
    }
  }

  @Override
  public Requests answer(ViewRequest request) {
    var failures = new ArrayList<Failure>();
    var slow = new ArrayList<Slow>();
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
    }
    return new Requests(
        top(failures, Comparator.comparing(Failure::error).thenComparingLong(Failure::count)),
        top(slow, Comparator.comparingLong(Slow::time)),
        contended(request));
  }

  /// One row for each key, although each store that has led its Region reports it.
  List<Contended> contended(ViewRequest request) {
    var byKey = new LinkedHashMap<ByteString, Contended>();
    var rows = new ArrayList<Contended>();
    for (var reported : activities.all()) {
      for (var entry : reported.latest().getContendedKeysList()) {
        var shown = keyspaces.shown(entry.getKey(), request);
        var row =
            new Contended(
                reported.store(),
                shown.keyspace(),
                shown.key(),
                Long.toUnsignedString(entry.getRegionId()),
                entry.getCount(),
                entry.getLastUnixMs(),
                entry.getClientsList());
        if (entry.getKey().isEmpty()) {
          rows.add(row); // The store has redacted the key.
        } else {
          byKey.merge(entry.getKey(), row, Contended::plus);
        }
      }
    }
    rows.addAll(byKey.values());
    return top(rows, Comparator.comparingLong(Contended::count));
  }

  private static <T> List<T> top(List<T> rows, Comparator<T> rank) {
    return rows.stream().sorted(rank.reversed()).limit(ROWS_MAX).toList();
  }
}
