package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Change;
import dev.cairn.client.ChangeSet;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.Watch;
import dev.cairn.client.WatchOptions;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.feed.FeedTransport;
import dev.cairn.client.feed.GrpcFeedTransport;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnConfig;
import java.nio.BufferOverflowException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.metapb.Peer;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Watches on a store whose feeds have the least memory.
@CairnCluster(stores = 1, storeSettings = "change-feed.memory-quota=1MiB")
@Timeout(180)
@Tag("full")
final class WatchTest {
  private static long put(CairnClient client, String value, String... keys) {
    try (var txn = client.txn().begin()) {
      List.of(keys).forEach(key -> txn.put(key, value));
      return txn.commit();
    }
  }

  @Test
  void aTransactionComesWholeAndACheckpointResumesAfterIt(EmbeddedCluster cluster) {
    var client = cluster.client();
    put(client, "0", "a/1");
    try (var watch = client.watch(Range.prefix("a/"), WatchOptions.fromNow().withSnapshot())) {
      assertThat(watch.checkpoint()).isEmpty();
      assertThat(watch.next().changes()).hasToString("[a/1=0]");
      long first = put(client, "1", "a/1", "a/3", "a0");
      var set = watch.next();
      assertThat(set.changes()).hasToString("[a/1=1, a/3=1]");
      assertThat(set.checkpoint()).hasValue(first);
      assertThat(set.changes())
          .map(Change::oldValueString)
          .containsExactly(Optional.of("0"), Optional.empty());
      cluster.txnRegions().splitAt("a/2");
      client
          .txn()
          .executePessimistic(txn -> {
            txn.delete("a/1");
            txn.put("a/3", "");
          });
      assertThat(watch.hasNext()).isTrue();
      assertThat(watch.checkpoint()).hasValue(first);
      assertThat(watch.next().changes()).hasToString("[a/1 deleted, a/3=]");
      try (var resumed = client.watch(Range.prefix("a/"), first)) {
        assertThat(resumed.next().changes()).hasToString("[a/1 deleted, a/3=]");
      }
    }
  }

  @Test
  void aWatchFromNowScansNoCommitsButGetsThatOfAnEarlierLock(EmbeddedCluster cluster) {
    var client = cluster.client();
    long before = client.txn().timestamp();
    put(client, "0", "j/old");
    var keys = new ArrayList<String>();
    try (var connection = connect(cluster);
        var transport = new EditedTransport(connection)) {
      long startTs = prewrite(connection, "j/", 1, 600_000);
      // A scan from this checkpoint would find the old commit.
      transport.onRequest = request -> request.setCheckpointTs(before);
      transport.onMessage =
          message ->
              message.getEventsList().stream()
                  .flatMap(event -> event.getEntries().getEntriesList().stream())
                  .forEach(row -> keys.add(row.getKey().toStringUtf8()));
      try (var watch =
          new Watch(client.txn(), transport, Range.prefix("j/"), WatchOptions.fromNow())) {
        var commit =
            CommitRequest.newBuilder()
                .setContext(contextOf(connection, "j/0"))
                .setStartVersion(startTs)
                .setCommitVersion(client.txn().timestamp())
                .addKeys(ByteString.copyFromUtf8("j/0"));
        assertThat(storeOf(connection, commit.getContext()).kvCommit(commit.build()).hasError())
            .isFalse();
        put(client, "1", "j/new");

        assertThat(watch.next().changes()).hasToString("[j/0=j/0]");
        assertThat(watch.next().changes()).hasToString("[j/new=1]");
        assertThat(keys).doesNotContain("j/old");
      }
    }
  }

  @Test
  void aWatchFromNowScansTheRegionsThatItCouldNotSubscribeToInTime(EmbeddedCluster cluster) {
    var client = cluster.client();
    try (var connection = connect(cluster);
        var transport = new EditedTransport(connection)) {
      transport.onRequest = request -> request.clearRegionEpoch();
      try (var watch =
          new Watch(client.txn(), transport, Range.prefix("k/"), WatchOptions.fromNow())) {
        long commit = put(client, "1", "k/1");
        transport.onRequest = _ -> {};
        assertThat(watch.next().timestamp()).isEqualTo(commit);
      }
    }
  }

  @Test
  void aConsumerThatStopsReadingMissesNothingAndHoldsUpNoOther(EmbeddedCluster cluster) {
    var client = cluster.client();
    try (var stalled =
            client.watch(Range.prefix("b/"), WatchOptions.fromNow().withBufferBytes(4 << 20));
        var other = client.watch(Range.prefix("b/last"))) {
      put(client, "", "b/first");
      var _ = stalled.next();
      var commits =
          IntStream.range(0, 120)
              .mapToObj(i -> put(client, "x".repeat(100_000), "b/" + i * 7 % 120))
              .toList();
      long last = put(client, "", "b/last");
      assertThat(other.next().timestamp()).isEqualTo(last);
      commits.forEach(ts -> assertThat(stalled.next().timestamp()).isEqualTo(ts));
    }
  }

  @Test
  void aBacklogOfManyBuffersIsReceivedOnce(EmbeddedCluster cluster) {
    var client = cluster.client();
    var options = WatchOptions.from(client.txn().timestamp()).withBufferBytes(4 << 10);
    var commits =
        IntStream.range(0, 60)
            .mapToObj(i -> put(client, "x".repeat(1_000), "h/" + i * 7 % 60))
            .toList();
    try (var connection = connect(cluster);
        var transport = new CountingTransport(connection);
        var watch = new Watch(client.txn(), transport, Range.prefix("h/"), options)) {
      commits.forEach(ts -> assertThat(watch.next().timestamp()).isEqualTo(ts));
      // A store may end a subscription, which then repeats its scan.
      assertThat(transport.rows).isBetween(60, 200);
    }
  }

  @Test
  void aCommitOfManyBuffersComesInPartsAndOnlyTheLastHasACheckpoint(EmbeddedCluster cluster) {
    var client = cluster.client();
    var options = WatchOptions.fromNow().withBufferBytes(16 << 10).withLargeCommitsInParts();
    var keys = IntStream.range(1_000, 1_300).mapToObj(i -> "i/" + i).toList();
    try (var watch = client.watch(Range.prefix("i/"), options)) {
      put(client, "", "i/first");
      var _ = watch.next();
      // With two Regions the watch gets prewrites, which do not fit.
      cluster.txnRegions().splitAt("i/1150");
      put(client, "", "i/0", "i/second");
      var _ = watch.next();
      long commit = put(client, "x".repeat(200), keys.toArray(String[]::new));
      var received = new ArrayList<String>();
      while (received.size() < keys.size()) {
        assertThat(watch.checkpoint().orElseThrow()).isLessThan(commit);
        var set = watch.next();
        set.changes().forEach(change -> received.add(change.keyString()));
        assertThat(set.changes()).hasSizeBetween(1, 50);
        assertThat(set.timestamp()).isEqualTo(commit);
        assertThat(set.isSnapshot()).isFalse();
        assertThat(set.checkpoint().isPresent()).isEqualTo(received.size() == keys.size());
      }
      assertThat(received).isEqualTo(keys);
      assertThat(watch.checkpoint()).hasValue(commit);
    }
  }

  @Test
  void aPreparedFlashbackIsNamedAsTheObstacle(EmbeddedCluster cluster) {
    var client = cluster.client();
    cluster.txnRegions().splitAt("y", "z");
    long version = put(client, "1", "y1");
    try (var connection = connect(cluster)) {
      var key = ByteString.copyFromUtf8("y1");
      var stored = ByteString.copyFrom(client.txn().context().codec().toStored(key).bytes());
      var request =
          PrepareFlashbackToVersionRequest.newBuilder()
              .setStartKey(ByteString.copyFromUtf8("y"))
              .setEndKey(ByteString.copyFromUtf8("z"))
              .setVersion(version)
              .setStartTs(client.txn().timestamp());
      var region = connection.pd().region(stored).join().orElseThrow().getRegion();
      request
          .getContextBuilder()
          .setRegionId(region.getId())
          .setRegionEpoch(region.getRegionEpoch())
          .setPeer(region.getPeers(0));
      var address = connection.stores().address(region.getPeers(0).getStoreId()).join();
      var response =
          TikvGrpc.newBlockingStub(connection.channels().channel(address))
              .kvPrepareFlashbackToVersion(request.build());
      assertThat(response.toString()).isEmpty();
    }
    try (var watch = client.watch(Range.prefix("y"))) {
      while (!watch.obstacle().orElse("").contains("returned: ")) {
        var _ = watch.poll(Duration.ofMillis(100));
      }
      assertThat(watch.obstacle().orElseThrow()).contains("a flashback of Region");
    }
  }

  @Test
  void aTransactionMayExceedTheStoresQuotaButNotTheBuffer(EmbeddedCluster cluster) {
    var client = cluster.client();
    var value = "x".repeat(2 << 20);
    try (var watch = client.watch(Range.prefix("c/"));
        var small =
            client.watch(Range.prefix("c/"), WatchOptions.fromNow().withBufferBytes(3 << 20))) {
      long first = put(client, "", "c/0");
      var _ = watch.next();
      put(client, value, "c/1", "c/2");
      assertThat(watch.next().changes())
          .hasSize(2)
          .allMatch(change -> change.valueString().equals(Optional.of(value)));
      assertThat(small.next().timestamp()).isEqualTo(first);
      assertThatThrownBy(small::next)
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("larger buffer");
      assertThatThrownBy(small::next)
          .hasMessageContaining("larger buffer")
          .hasCauseInstanceOf(BufferOverflowException.class);
    }
  }

  @Test
  void anAbandonedTransactionBeyondTheQuotaIsRolledBackForAConsumerThatNeverWaits(
      EmbeddedCluster cluster) {
    var client = cluster.client();
    try (var connection = connect(cluster);
        var watch = client.watch(Range.prefix("f/"))) {
      var _ = prewrite(connection, "f/", 6_000, 1);
      long later = put(client, "1", "f/later");
      var set = watch.poll(Duration.ZERO);
      for (; set.isEmpty(); set = watch.poll(Duration.ZERO)) {
        client.txn().context().cluster().pause(Duration.ofMillis(100));
      }
      assertThat(set.get().timestamp()).isEqualTo(later);
    }
  }

  @Test
  void locksOfOtherKeysBeyondTheQuotaDoNotStopAWatch(EmbeddedCluster cluster) {
    var client = cluster.client();
    try (var connection = connect(cluster)) {
      var _ = prewrite(connection, "l/job/", 5_000, 600_000);
    }
    try (var locked = client.watch(Range.prefix("l/job/"));
        var watch = client.watch(Range.prefix("l/user/"))) {
      long commit = put(client, "1", "l/user/1");
      assertThat(watch.next().timestamp()).isEqualTo(commit);
      assertThat(locked.poll(Duration.ZERO)).isEmpty();
    }
  }

  @Test
  void aLiveTransactionBeyondTheQuotaHoldsOnlyTheCommitsAfterItsStart(EmbeddedCluster cluster) {
    var client = cluster.client();
    long checkpoint = client.txn().timestamp();
    long earlier = put(client, "1", "m/earlier");
    try (var connection = connect(cluster);
        var watch = client.watch(Range.prefix("m/"), checkpoint)) {
      long startTs = prewrite(connection, "m/", 5_000, 600_000);
      long later = put(client, "1", "m/later");
      assertThat(watch.next().timestamp()).isEqualTo(earlier);
      while (watch.checkpoint().orElseThrow() < startTs) {
        assertThat(watch.poll(Duration.ofMillis(100))).isEmpty();
      }
      assertThat(watch.checkpoint()).hasValue(startTs);

      var commit =
          ResolveLockRequest.newBuilder()
              .setContext(contextOf(connection, "m/0"))
              .setStartVersion(startTs)
              .setCommitVersion(client.txn().timestamp());
      assertThat(storeOf(connection, commit.getContext()).kvResolveLock(commit.build()).toString())
          .isEmpty();
      assertThat(watch.next().timestamp()).isEqualTo(later);
      assertThat(watch.next().changes()).hasSize(5_000);
    }
  }

  @Test
  void aDeadTransactionCostsOneStatusCheckAndOneResolutionPerRegion(EmbeddedCluster cluster) {
    var client = cluster.client();
    var real = client.txn().context();
    var recorded = new RecordingCluster(real.cluster());
    var resolver = TxnContext.of(recorded, real.router(), TxnConfig.DEFAULT).client();
    var transactions =
        new Transactions(
            new TxnContext(
                resolver, recorded, real.router(), real.codec(), real.timeout(), real.calls()));
    try (var connection = connect(cluster);
        var transport = new GrpcFeedTransport(connection, 0)) {
      long startTs = prewrite(connection, "n/", 2_200, 1);
      cluster.txnRegions().splitAt("n/3");
      try (var watch =
          new Watch(transactions, transport, Range.prefix("n/"), WatchOptions.from(startTs))) {
        long later = put(client, "1", "n/later");
        assertThat(watch.next().timestamp()).isEqualTo(later);
      }
    }
    assertThat(recorded.requests).filteredOn(CheckTxnStatusRequest.class::isInstance).hasSize(1);
    // If a store is slow, the client also removes some locks by key.
    assertThat(recorded.requests)
        .filteredOn(one -> one instanceof ResolveLockRequest request && request.getKeysCount() == 0)
        .hasSize(2);
  }

  @Test
  void aScanGetsPastAValueBeyondTheQuota(EmbeddedCluster cluster) {
    var client = cluster.client();
    long checkpoint = client.txn().timestamp();
    long small = put(client, "x".repeat(40 << 10), "o/1");
    long large = put(client, "x".repeat(1 << 20), "o/2");
    try (var watch = client.watch(Range.prefix("o/"), checkpoint)) {
      assertThat(watch.next().timestamp()).isEqualTo(small);
      assertThat(watch.next().timestamp()).isEqualTo(large);
    }
  }

  @Test
  void aWatchAdvancesWhileEachWriteExceedsTheQuota(EmbeddedCluster cluster) {
    var client = cluster.client();
    var value = "x".repeat(530 << 10);
    long checkpoint = client.txn().timestamp();
    var commits = new ArrayList<>(List.of(put(client, value, "p/0")));
    try (var watch = client.watch(Range.prefix("p/"), checkpoint)) {
      var first = Optional.<ChangeSet>empty();
      while (first.isEmpty()) {
        commits.add(put(client, value, "p/" + commits.size()));
        first = watch.poll(Duration.ofMillis(25));
      }
      assertThat(first.get().timestamp()).isEqualTo(commits.removeFirst());
      commits.forEach(ts -> assertThat(watch.next().timestamp()).isEqualTo(ts));
    }
  }

  private static ClusterConnection connect(EmbeddedCluster cluster) {
    return ClusterConnection.connect(List.of(cluster.pdAddresses()), Duration.ofSeconds(60), 1);
  }

  private static Context contextOf(ClusterConnection connection, String key) {
    var stored = KeyCodec.TXN.toStored(ByteString.copyFromUtf8(key)).bytes();
    var region =
        connection.pd().region(ByteString.copyFrom(stored)).join().orElseThrow().getRegion();
    return Context.newBuilder()
        .setRegionId(region.getId())
        .setRegionEpoch(region.getRegionEpoch())
        .setPeer(region.getPeers(0))
        .build();
  }

  private static TikvGrpc.TikvBlockingStub storeOf(ClusterConnection connection, Context context) {
    var address = connection.stores().address(context.getPeer().getStoreId()).join();
    return TikvGrpc.newBlockingStub(connection.channels().channel(address));
  }

  /// Returns the start ts.
  private static long prewrite(
      ClusterConnection connection, String prefix, int keys, long ttlMillis) {
    var primary = ByteString.copyFromUtf8(prefix + 0);
    var request =
        PrewriteRequest.newBuilder()
            .setContext(contextOf(connection, prefix + 0))
            .setPrimaryLock(primary)
            .setStartVersion(connection.pd().timestamp().join())
            .setLockTtl(ttlMillis);
    IntStream.range(0, keys)
        .forEach(i ->
            request
                .addMutationsBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + i))
                .setValue(primary));
    var response = storeOf(connection, request.getContext()).kvPrewrite(request.build());
    assertThat(response.hasRegionError() || response.getErrorsCount() > 0)
        .as(response.toString())
        .isFalse();
    return request.getStartVersion();
  }

  @Test
  void aRangeDeletionEndsTheWatch(EmbeddedCluster cluster) {
    var client = cluster.client();
    try (var watch = client.watch(Range.prefix("d/"))) {
      put(client, "1", "d/1");
      var _ = watch.next();
      client
          .txn()
          .context()
          .client()
          .deleteRange(ByteString.copyFromUtf8("d/"), ByteString.copyFromUtf8("d0"));
      assertThatThrownBy(watch::next).hasMessageContaining("a range of keys was deleted");
    }
  }

  @Test
  void aStartBelowTheGcSafePointIsRefused() {
    try (var cluster =
        EmbeddedCluster.builder().stores(1).pdSetting("schedule.gc-life-time", "10s").start()) {
      var client = cluster.client();
      long old = client.txn().timestamp() - Timestamps.ofMillis(3_600_000);
      assertThatThrownBy(
              () -> {
                while (true) {
                  try (var watch = client.watch(Range.all(), old)) {
                    var _ = watch.poll(Duration.ofSeconds(1));
                  }
                }
              })
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("below the GC safe point");
    }
  }

  @Test
  void aStartInTheFutureAndAnEmptyRangeAreRefused(EmbeddedCluster cluster) {
    assertThatThrownBy(() -> cluster.client().watch(Range.all(), Long.MAX_VALUE))
        .hasMessageContaining("in the future");
    assertThatThrownBy(() -> cluster.client().watch(Range.of("a", "a")))
        .hasMessageContaining("is empty");
  }

  @Test
  void aPublisherSendsOnlyWhatWasRequested(EmbeddedCluster cluster) throws InterruptedException {
    var client = cluster.client();
    var first = new Signals();
    var second = new Signals();
    try (var watch = client.watch(Range.prefix("e/"))) {
      put(client, "1", "e/1");
      put(client, "2", "e/1");
      watch.publisher().subscribe(first);
      watch.publisher().subscribe(second);
      assertThat(first.seen.take()).isEqualTo("[e/1=1]");
      assertThat(first.seen.poll(300, TimeUnit.MILLISECONDS)).isNull();
      assertThat(second.seen.take()).contains("only one subscriber");
    }
    assertThat(first.seen.take()).isEqualTo("complete");
  }

  private record RecordingCluster(TxnCluster cluster, List<Object> requests) implements TxnCluster {
    RecordingCluster(TxnCluster cluster) {
      this(cluster, new CopyOnWriteArrayList<>());
    }

    @Override
    public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
      requests.add(request);
      return cluster.send(to, rpc, request, timeout);
    }

    @Override
    public OptionalLong timestamp(Duration timeout) {
      return cluster.timestamp(timeout);
    }

    @Override
    public OptionalLong safePoint(Duration timeout) {
      return cluster.safePoint(timeout);
    }

    @Override
    public Optional<RegionLeader> region(Key stored, Duration timeout) {
      return cluster.region(stored, timeout);
    }

    @Override
    public void pause(Duration time) {
      cluster.pause(time);
    }

    @Override
    public void runInParallel(List<Runnable> tasks) {
      cluster.runInParallel(tasks);
    }

    @Override
    public void runInBackground(Runnable task) {
      cluster.runInBackground(task);
    }
  }

  private static final class CountingTransport implements FeedTransport {
    private final FeedTransport grpc;
    int rows;

    CountingTransport(ClusterConnection connection) {
      this.grpc = new GrpcFeedTransport(connection, 0);
    }

    @Override
    public Stream open(long store, Duration timeout) {
      return grpc.open(store, timeout);
    }

    @Override
    public Delivery poll(Duration timeout) {
      var delivery = grpc.poll(timeout);
      if (delivery != null && delivery.message() != null) {
        delivery.message().getEventsList().forEach(e -> rows += e.getEntries().getEntriesCount());
      }
      return delivery;
    }

    @Override
    public void close() {
      grpc.close();
    }
  }

  private static final class Signals implements Flow.Subscriber<ChangeSet> {
    final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(1);
    }

    @Override
    public void onNext(ChangeSet set) {
      seen.add(set.changes().toString());
    }

    @Override
    public void onError(Throwable failure) {
      seen.add(failure.toString());
    }

    @Override
    public void onComplete() {
      seen.add("complete");
    }
  }
}
