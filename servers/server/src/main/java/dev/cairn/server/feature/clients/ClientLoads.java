package dev.cairn.server.feature.clients;

import com.google.protobuf.Message;
import dev.cairn.base.env.Clock;
import dev.cairn.server.handler.EncodedPairs;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import kvproto.cairnpb.ClientLoad;
import kvproto.coprocessor.Response;
import kvproto.kvrpcpb.RawBatchScanResponse;
import kvproto.kvrpcpb.RawChecksumResponse;
import kvproto.kvrpcpb.RawScanResponse;
import kvproto.kvrpcpb.ScanResponse;

/// Measures the load of each client, in bounded memory.
///
/// A period counts its first [#NAMES_MAX] clients by name, and starts with the busiest ones of the
/// period before. A busy client is almost surely among them. All others count under the empty name.
///
/// [#record] is thread-safe, and [#endPeriod] is for one thread.
final class ClientLoads {
  static final int NAMES_MAX = 1024;
  static final int TOP_PER_MEASURE = 16;

  private static final String OTHERS = "";
  private static final int PERIODS_KEPT = 10;
  private static final double NANOS_PER_SECOND = 1e9;
  private static final List<ToLongFunction<Totals>> MEASURES =
      List.of(Totals::requests, Totals::bytes, Totals::scannedKeys, Totals::rejections);

  private final Clock clock;
  private final ArrayDeque<Period> periods = new ArrayDeque<>();
  private volatile Map<String, Counters> current = new ConcurrentHashMap<>();
  private long currentSinceNanos;

  private record Counters(
      LongAdder requests, LongAdder bytes, LongAdder scannedKeys, LongAdder rejections) {
    Counters() {
      this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }

    Totals totals() {
      return new Totals(requests.sum(), bytes.sum(), scannedKeys.sum(), rejections.sum());
    }
  }

  private record Totals(long requests, long bytes, long scannedKeys, long rejections) {
    Totals plus(Totals other) {
      return new Totals(
          requests + other.requests,
          bytes + other.bytes,
          scannedKeys + other.scannedKeys,
          rejections + other.rejections);
    }
  }

  private record Period(long sinceNanos, Map<String, Totals> totals) {}

  ClientLoads(Clock clock) {
    this.clock = clock;
    this.currentSinceNanos = clock.monotonicNanos();
  }

  void record(String client, Message request, Message response, boolean isRejected) {
    var all = current;
    var counters = all.get(client);
    if (counters == null) {
      counters = all.computeIfAbsent(all.size() < NAMES_MAX ? client : OTHERS, _ -> new Counters());
    }
    counters.requests.increment();
    counters.bytes.add((long) request.getSerializedSize() + response.getSerializedSize());
    if (isRejected) {
      counters.rejections.increment();
      return;
    }
    long scanned = scannedKeys(response);
    if (scanned > 0) {
      counters.scannedKeys.add(scanned);
    }
  }

  private static long scannedKeys(Message response) {
    return switch (response) {
      case ScanResponse scan ->
          scan.getPairsCount() + EncodedPairs.count(scan, ScanResponse.PAIRS_FIELD_NUMBER);
      case RawScanResponse scan -> EncodedPairs.count(scan, RawScanResponse.KVS_FIELD_NUMBER);
      case RawBatchScanResponse scan ->
          EncodedPairs.count(scan, RawBatchScanResponse.KVS_FIELD_NUMBER);
      case RawChecksumResponse checksum -> checksum.getTotalKvs();
      case Response query -> query.getExecDetailsV2().getScanDetailV2().getProcessedVersions();
      default -> 0;
    };
  }

  /// Returns the rates of the busiest clients over the last periods.
  List<ClientLoad> endPeriod() {
    long now = clock.monotonicNanos();
    var ended = current;
    var next = new ConcurrentHashMap<String, Counters>();
    current = next;
    var totals = new HashMap<String, Totals>();
    ended.forEach((client, counters) -> totals.put(client, counters.totals()));
    totals.values().removeIf(one -> one.requests == 0);
    periods.addLast(new Period(currentSinceNanos, busiest(totals)));
    periods.getLast().totals.keySet().forEach(client -> next.putIfAbsent(client, new Counters()));
    currentSinceNanos = now;
    if (periods.size() > PERIODS_KEPT) {
      periods.removeFirst();
    }
    return rates(Math.max(1, now - periods.getFirst().sinceNanos) / NANOS_PER_SECOND);
  }

  private List<ClientLoad> rates(double seconds) {
    var sums = new HashMap<String, Totals>();
    periods.forEach(
        period -> period.totals.forEach((client, one) -> sums.merge(client, one, Totals::plus)));
    return busiest(sums).entrySet().stream()
        .map(entry ->
            ClientLoad.newBuilder()
                .setClient(entry.getKey())
                .setRequests(entry.getValue().requests / seconds)
                .setBytes(entry.getValue().bytes / seconds)
                .setScannedKeys(entry.getValue().scannedKeys / seconds)
                .setRejections(entry.getValue().rejections / seconds)
                .build())
        .toList();
  }

  /// Keeps the top clients of each measure, and adds up the rest.
  private static Map<String, Totals> busiest(Map<String, Totals> all) {
    var kept = new HashSet<String>();
    for (var measure : MEASURES) {
      all.entrySet().stream()
          .filter(entry -> measure.applyAsLong(entry.getValue()) > 0)
          .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(measure).reversed()))
          .limit(TOP_PER_MEASURE)
          .forEach(entry -> kept.add(entry.getKey()));
    }
    var busiest = new HashMap<String, Totals>();
    all.forEach(
        (client, one) -> busiest.merge(kept.contains(client) ? client : OTHERS, one, Totals::plus));
    return busiest;
  }
}
