package dev.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.txn.LockSweep;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnCluster.Reply;
import dev.cairn.client.txn.TxnConfig;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.metapb.Peer;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the steps of each call that depend on each other. A replicated write counts as two.
final class RoundTripsTest {
  private static final int REGIONS = 200;

  @RegisterExtension final FakeCluster cluster = new FakeCluster();
  private final NavigableSet<String> keys = new TreeSet<>();
  private final AtomicInteger pairsRead = new AtomicInteger();

  RoundTripsTest() {
    splitInto(REGIONS);
    IntStream.range(0, REGIONS).forEach(i -> keys.add(bound(i) + "x"));
    cluster.store.script = this::serve;
  }

  private static String bound(int region) {
    return "k%04d".formatted(region);
  }

  /// The bounds suit both raw and transactional keys.
  private void splitInto(int count) {
    IntFunction<ByteString> stored =
        i ->
            i % count == 0
                ? ByteString.EMPTY
                : ByteString.copyFrom(
                    KeyCodec.TXN.toStored(ByteString.copyFromUtf8(bound(i))).bytes());
    cluster.pd.scannedRegions =
        IntStream.range(0, count)
            .mapToObj(i -> {
              var found = FakeCluster.region(i + 1L, "", "").toBuilder();
              found.getRegionBuilder().setStartKey(stored.apply(i)).setEndKey(stored.apply(i + 1));
              return found.build();
            })
            .toList();
  }

  private Response serve(Request request) {
    var response = Response.newBuilder();
    switch (request.getCmdCase()) {
      case RAWBATCHGET ->
          response
              .getRawBatchGetBuilder()
              .addAllPairs(pairs(request.getRawBatchGet().getKeysList()));
      case BATCHGET ->
          response.getBatchGetBuilder().addAllPairs(pairs(request.getBatchGet().getKeysList()));
      case RAWSCAN -> {
        var scan = request.getRawScan();
        response
            .getRawScanBuilder()
            .addAllKvs(
                scan(
                    scan.getContext().getRegionId(),
                    scan.getStartKey(),
                    scan.getReverse(),
                    scan.getLimit()));
      }
      case SCAN -> {
        var scan = request.getScan();
        response
            .getScanBuilder()
            .addAllPairs(
                scan(
                    scan.getContext().getRegionId(),
                    scan.getStartKey(),
                    scan.getReverse(),
                    scan.getLimit()));
      }
      case GET -> response.getGetBuilder().setNotFound(true);
      case PESSIMISTICLOCK ->
          response.getPessimisticLockBuilder().addValues(ByteString.EMPTY).addNotFounds(true);
      case PREWRITE -> {
        long ts = request.getPrewrite().getMinCommitTs();
        response.getPrewriteBuilder().setOnePcCommitTs(ts).setMinCommitTs(ts);
      }
      default -> response.mergeFrom(FakeStore.success(request));
    }
    return response.build();
  }

  private List<KvPair> scan(long region, ByteString start, boolean reverse, int limit) {
    var from = start.toStringUtf8();
    var inRegion = keys.subSet(bound((int) region - 1), true, bound((int) region), false);
    var rest =
        reverse
            ? inRegion.descendingSet().stream()
                .filter(key -> from.isEmpty() || key.compareTo(from) < 0)
            : inRegion.stream().filter(key -> key.compareTo(from) >= 0);
    return pairs(rest.limit(limit).map(ByteString::copyFromUtf8).toList());
  }

  private List<KvPair> pairs(List<ByteString> found) {
    pairsRead.addAndGet(found.size());
    return found.stream()
        .map(key -> KvPair.newBuilder().setKey(key).setValue(key).build())
        .toList();
  }

  @Test
  void aRawGetOrPutIsOneRequest() {
    var raw = cluster.connect().raw();
    raw.put("a", "a");
    assertThat(raw.get("a")).contains("a");
    assertThat(cluster.store.requests).hasSize(2);
  }

  @Test
  void transactions() {
    var client = cluster.connect();
    assertThat(roundTrips(client, txn -> txn.execute(one -> one.put("a", "1")))).isEqualTo(3);
    assertThat(roundTrips(client, txn -> txn.execute(RoundTripsTest::transfer))).isEqualTo(6);
    assertThat(roundTrips(client, txn -> txn.executePessimistic(RoundTripsTest::transfer)))
        .isEqualTo(6);
    assertThat(
            roundTrips(client, txn -> txn.execute(all -> keys.forEach(key -> all.put(key, "1")))))
        .isEqualTo(3);
  }

  private static void transfer(KvTransaction txn) {
    List.of("a", "z").forEach(key -> txn.put(key, txn.get(key).orElse("1")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFirstBatchGetLooksUpOnceAndSendsAllPartsTogether(boolean isRaw) {
    splitInto(10 * REGIONS);
    var spread =
        IntStream.range(0, REGIONS).mapToObj(i -> bound(10 * i) + "x").toArray(String[]::new);
    var client = cluster.connect();
    cluster.pd.regionScans.set(0);
    cluster.store.requestsBeforeResponses = REGIONS;
    assertThat(isRaw ? client.raw().batchGet(spread) : client.txn().snapshot().batchGet(spread))
        .containsOnlyKeys(spread);
    assertThat(cluster.pd.regionScans).hasValue(1);
    assertThat(cluster.store.requests).hasSize(REGIONS);
  }

  @Test
  void theSearchForLocksOfACutOverVisitsRegionsTogether() {
    var real = cluster.connect().txn().context();
    var counter = new Counter(real.cluster());
    assertThat(new LockSweep(counter, real.router(), real.codec(), real.timeout()).run()).isEmpty();
    assertThat(cluster.store.requests).hasSize(REGIONS);
    assertThat(counter.depth).isLessThanOrEqualTo(14);
  }

  @Test
  void aBatchGetAlsoWorksWithAnOlderPd() {
    cluster.pd.lacksBatchScan = true;
    assertThat(cluster.connect().raw().batchGet(keys.toArray(String[]::new))).hasSize(REGIONS);
  }

  /// An idle Region takes a second round trip for its lease.
  @ParameterizedTest
  @CsvSource({"true,false", "true,true", "false,false", "false,true"})
  void aFirstScanReadsShortRegionsTogether(boolean isRaw, boolean reverse) {
    var expected = List.copyOf(reverse ? keys.reversed() : keys);
    long steps = scanSteps(isRaw, scan -> reverse ? scan.reverse() : scan, expected);
    assertThat(2 * steps + cluster.pd.regionScans.get()).isLessThanOrEqualTo(30);
    assertThat(pairsRead).hasValue(REGIONS);
    assertThat(cluster.store.requests)
        .as("requests that are not speculative")
        .map(request -> isRaw ? request.getRawScan().getContext() : request.getScan().getContext())
        .filteredOn(context -> context.getCairnResponseBytesMax() > 4 << 20)
        .hasSize((int) steps);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScanOf50000SmallPairs(boolean isRaw) {
    splitInto(1);
    keys.clear();
    IntStream.range(0, 50_000).forEach(i -> keys.add(bound(0) + "x" + i));
    assertThat(scanSteps(isRaw, scan -> scan, List.copyOf(keys))).isLessThanOrEqualTo(12);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSmallLimitReadsNoMoreThanItNeeds(boolean isRaw) {
    assertThat(scanSteps(isRaw, scan -> scan.limit(10), keys.stream().limit(10).toList()))
        .isLessThanOrEqualTo(4);
    assertThat(cluster.store.requests).hasSize(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSilentRegionBeyondTheLimitDoesNotFailAScan(boolean isRaw) {
    keys.headSet(bound(3)).clear();
    cluster.store.script =
        request -> {
          var context = isRaw ? request.getRawScan().getContext() : request.getScan().getContext();
          return context.getRegionId() > 4 ? null : serve(request);
        };
    keys.add(bound(3) + "y");
    var _ = scanSteps(isRaw, scan -> scan.limit(2), keys.stream().limit(2).toList());
    assertThat(cluster.store.requests).hasSizeGreaterThan(4);
  }

  /// A raw scan makes one call for each step.
  private long scanSteps(boolean isRaw, UnaryOperator<Scan> options, List<String> expected) {
    var client = cluster.connect();
    cluster.pd.regionScans.set(0);
    Consumer<Scan> check =
        scan ->
            assertThat(options.apply(scan).stream().map(KeyValue::keyString).toList())
                .isEqualTo(expected);
    if (!isRaw) {
      return roundTrips(client, txn -> check.accept(txn.snapshot().scan(Range.all()))) - 1L;
    }
    check.accept(client.raw().scan(Range.all()));
    return cluster.meters.get("cairn.client.calls").tag("operation", "scan").timer().count();
  }

  /// Without the lookups of Regions.
  private static int roundTrips(CairnClient client, Consumer<Transactions> call) {
    var real = client.txn().context();
    var counter = new Counter(real.cluster());
    call.accept(new Transactions(TxnContext.of(counter, real.router(), TxnConfig.DEFAULT)));
    return counter.depth;
  }

  /// Runs parallel tasks one after the other, and counts the longest.
  private static final class Counter implements TxnCluster {
    private final TxnCluster real;
    private int depth;

    Counter(TxnCluster real) {
      this.real = real;
    }

    @Override
    public OptionalLong timestamp(Duration timeout) {
      depth++;
      return real.timestamp(timeout);
    }

    @Override
    public OptionalLong safePoint(Duration timeout) {
      return OptionalLong.of(0);
    }

    @Override
    public Optional<RegionLeader> region(Key stored, Duration timeout) {
      return real.region(stored, timeout);
    }

    @Override
    public void loadRegions(List<Key> stored, Duration timeout) {
      real.loadRegions(stored, timeout);
    }

    @Override
    public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
      depth += request instanceof PrewriteRequest ? 2 : 1;
      return real.send(to, rpc, request, timeout);
    }

    @Override
    public void runInParallel(List<Runnable> tasks) {
      int start = depth;
      int end = depth;
      for (var task : tasks) {
        depth = start;
        task.run();
        end = Math.max(end, depth);
      }
      depth = end;
    }

    @Override
    public void pause(Duration time) {
      real.pause(time);
    }

    /// The caller does not wait for these.
    @Override
    public void runInBackground(Runnable task) {}
  }
}
