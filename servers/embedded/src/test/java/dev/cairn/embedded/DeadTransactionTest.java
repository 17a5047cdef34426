package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KvTransaction;
import dev.cairn.client.Range;
import dev.cairn.client.Transactions;
import dev.cairn.client.internal.TxnContext;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.client.txn.LockSweep;
import dev.cairn.client.txn.Rpc;
import dev.cairn.client.txn.TxnCluster;
import dev.cairn.client.txn.TxnConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.metapb.Peer;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The locks that a transaction leaves when its client dies or is closed.
@Tag("full")
@CairnCluster(stores = 1)
final class DeadTransactionTest {
  private static final List<String> REGIONS = List.of("a", "b", "c");
  private static final int KEYS_PER_REGION = 6;
  private static final ByteString DEAD = ByteString.copyFromUtf8("dead");

  private static CairnClient client;

  /// How far the dead transaction came.
  enum Dead {
    PREWRITTEN(false),
    COMMITTED(true),
    ASYNC_INCOMPLETE(false),
    ASYNC_COMMITTED(true),
    FLUSHED(false),
    FLUSHED_AND_COMMITTED(true),
    PESSIMISTIC(false);

    final boolean isCommitted;

    Dead(boolean isCommitted) {
      this.isCommitted = isCommitted;
    }
  }

  /// Who meets its locks.
  enum Caller {
    COMMIT,
    LOCKING_BATCH_GET,
    LOCKING_GETS,
    GETS,
    BATCH_GET,
    SCAN;

    boolean onlyReads() {
      return compareTo(GETS) >= 0;
    }
  }

  @BeforeAll
  static void split(EmbeddedCluster cluster) {
    cluster.txnRegions().splitAt("b", "c");
    client = cluster.client();
  }

  static Stream<Arguments> cases() {
    return Stream.of(Dead.values())
        .flatMap(dead ->
            Stream.of(Caller.values())
                // Pessimistic locks block no reader.
                .filter(caller -> dead != Dead.PESSIMISTIC || !caller.onlyReads())
                .filter(caller -> isCovered(dead, caller))
                .map(caller -> Arguments.of(dead, caller)));
  }

  /// Each kind of lock meets a writer and a reader, and each caller two kinds.
  private static boolean isCovered(Dead dead, Caller caller) {
    return caller == Caller.COMMIT
        || caller == Caller.SCAN
        || dead == Dead.COMMITTED
        || dead == (caller.onlyReads() ? Dead.PREWRITTEN : Dead.PESSIMISTIC);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void oneStatusCheckAndOneRequestForEachRegionRemoveThem(Dead dead, Caller caller) {
    var name = "/" + dead + "/" + caller + "/";
    var byRegion = REGIONS.stream().map(region -> keys(region + name)).toList();
    leaveLocks(dead, byRegion);
    var keys = byRegion.stream().flatMap(List::stream).toList();
    var context = client.txn().context();
    var counter = new Counter(context.cluster(), new ArrayList<>());
    // A store waits for a third of the TTL before it reports a lock.
    var config = new TxnConfig(Duration.ofMinutes(1), Duration.ofMillis(30), 256, true, true);
    var txns = new Transactions(TxnContext.of(counter, context.router(), config));

    long found = meet(caller, txns, keys, name);

    if (caller != Caller.COMMIT) {
      assertThat(found).isEqualTo(dead.isCommitted ? keys.size() : 0);
    }
    assertThat(counter.sent()).filteredOn(CheckTxnStatusRequest.class::isInstance).hasSize(1);
    assertThat(counter.sent())
        .filteredOn(DeadTransactionTest::isRegionRequest)
        .hasSize(REGIONS.size());
    await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).until(() -> locks().isEmpty());
  }

  /// Returns how many keys exist.
  private static long meet(Caller caller, Transactions txns, List<String> keys, String name) {
    var all = keys.toArray(String[]::new);
    var snapshot = txns.snapshot();
    return switch (caller) {
      case COMMIT -> {
        txns.execute(txn -> keys.forEach(key -> txn.put(key, "new")));
        yield keys.size();
      }
      case LOCKING_BATCH_GET -> txns.transactPessimistic(txn -> txn.batchGet(all).size());
      case LOCKING_GETS ->
          txns.transactPessimistic(txn -> keys.stream().flatMap(k -> txn.get(k).stream()).count());
      case GETS -> keys.stream().flatMap(key -> snapshot.get(key).stream()).count();
      case BATCH_GET -> snapshot.batchGet(all).size();
      case SCAN ->
          REGIONS.stream()
              .mapToLong(region -> snapshot.scan(Range.prefix(region + name)).toList().size())
              .sum();
    };
  }

  private static boolean isRegionRequest(Object request) {
    return (request instanceof ResolveLockRequest resolve && resolve.getKeysCount() == 0)
        || (request instanceof PessimisticRollbackRequest release && release.getKeysCount() == 0);
  }

  private static List<String> keys(String prefix) {
    return IntStream.range(0, KEYS_PER_REGION).mapToObj(i -> prefix + (100 + i)).toList();
  }

  private static List<LockInfo> locks() {
    var context = client.txn().context();
    return new LockSweep(context.cluster(), context.router(), KeyCodec.TXN, context.timeout())
        .list();
  }

  private static void leaveLocks(Dead dead, List<List<String>> byRegion) {
    long startTs = client.txn().timestamp();
    var all = byRegion.stream().flatMap(List::stream).map(ByteString::copyFromUtf8).toList();
    var primary = all.getFirst();
    for (var keys : byRegion) {
      var context = contextOf(keys.getFirst());
      var op = dead == Dead.PESSIMISTIC ? Op.PessimisticLock : Op.Put;
      var mutations =
          keys.stream()
              .map(ByteString::copyFromUtf8)
              .map(key -> Mutation.newBuilder().setOp(op).setKey(key).setValue(DEAD).build())
              .toList();
      var prewrite =
          PrewriteRequest.newBuilder()
              .setContext(context)
              .setStartVersion(startTs)
              .setPrimaryLock(primary)
              .addAllMutations(mutations);
      switch (dead) {
        case PREWRITTEN, COMMITTED -> store(context).kvPrewrite(prewrite.build());
        case ASYNC_INCOMPLETE, ASYNC_COMMITTED -> {
          if (keys.equals(byRegion.getFirst())) {
            prewrite.addAllSecondaries(all.subList(1, all.size()));
            if (dead == Dead.ASYNC_INCOMPLETE) {
              prewrite.addSecondaries(primary.concat(DEAD));
            }
          }
          store(context).kvPrewrite(prewrite.setUseAsyncCommit(true).build());
        }
        case FLUSHED, FLUSHED_AND_COMMITTED -> store(context).kvFlush(flush(prewrite));
        case PESSIMISTIC -> store(context).kvPessimisticLock(lock(prewrite));
      }
    }
    assertThat(locks()).hasSameSizeAs(all);
    if (dead == Dead.COMMITTED || dead == Dead.FLUSHED_AND_COMMITTED) {
      var context = contextOf(primary.toStringUtf8());
      var commit = CommitRequest.newBuilder().setContext(context).addKeys(primary);
      store(context)
          .kvCommit(
              commit.setStartVersion(startTs).setCommitVersion(client.txn().timestamp()).build());
    }
    await("the expiry")
        .pollInterval(Duration.ofMillis(5))
        .until(() ->
            Timestamps.physicalMillis(client.txn().timestamp())
                > Timestamps.physicalMillis(startTs) + 1);
  }

  private static FlushRequest flush(PrewriteRequest.Builder like) {
    return FlushRequest.newBuilder()
        .setContext(like.getContext())
        .setStartTs(like.getStartVersion())
        .setPrimaryKey(like.getPrimaryLock())
        .addAllMutations(like.getMutationsList())
        .setGeneration(1)
        .build();
  }

  private static PessimisticLockRequest lock(PrewriteRequest.Builder like) {
    return PessimisticLockRequest.newBuilder()
        .setContext(like.getContext())
        .setStartVersion(like.getStartVersion())
        .setForUpdateTs(client.txn().timestamp())
        .setPrimaryLock(like.getPrimaryLock())
        .addAllMutations(like.getMutationsList())
        .build();
  }

  private static Context contextOf(String key) {
    var stored = KeyCodec.TXN.toStored(ByteString.copyFromUtf8(key));
    var led =
        client
            .txn()
            .context()
            .cluster()
            .region(stored, client.txn().context().timeout())
            .orElseThrow();
    return Context.newBuilder()
        .setRegionId(led.region().getId())
        .setRegionEpoch(led.region().getRegionEpoch())
        .setPeer(led.region().getPeers(0))
        .build();
  }

  private static TikvGrpc.TikvBlockingStub store(Context context) {
    var connection = client.connection();
    var address = connection.stores().address(context.getPeer().getStoreId()).join();
    return TikvGrpc.newBlockingStub(connection.channels().channel(address));
  }

  private static void putAll(KvTransaction txn, String prefix, int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      txn.put((prefix + (100_000_000 + i)).getBytes(StandardCharsets.UTF_8), new byte[valueBytes]);
    }
  }

  @Test
  void aCloseDuringALargeCommitLeavesNoLocks(EmbeddedCluster cluster) {
    var job = CairnClient.connect(cluster.pdAddresses());
    var txn = job.txn().begin();
    putAll(txn, "c/closed/", 20, 500_000);
    var commit = txn.commitAsync();
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(() -> commit.isDone() || !locks().isEmpty());
    job.close();
    assertThat(locks()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aMillionKeysCommitWithDefaultSettingsAndLeaveNoLocks(EmbeddedCluster cluster) {
    try (var job = CairnClient.connect(cluster.pdAddresses())) {
      job.txn().execute(txn -> putAll(txn, "c/million/", 1_000_000, 20));
    }
    assertThat(locks()).isEmpty();
    assertThat(client.txn().snapshot().scan(Range.prefix("c/million/")).stream().count())
        .isEqualTo(1_000_000);
  }

  /// Records the requests, and runs all tasks on the calling thread, without heartbeats.
  private record Counter(TxnCluster cluster, List<Object> sent) implements TxnCluster {
    @Override
    public <Q, R> Reply<R> send(Peer to, Rpc<Q, R> rpc, Q request, Duration timeout) {
      sent.add(request);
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
      tasks.forEach(Runnable::run);
    }

    @Override
    public void runInBackground(Runnable task) {
      task.run();
    }

    @Override
    public void repeat(Duration delay, BooleanSupplier isNeeded, Runnable task) {}
  }
}
