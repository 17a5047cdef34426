package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.mvcc.Flashback;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a flashback of a three-peer Region to timestamp 10, across leader changes and restarts.
final class FlashbackTest extends StoreClusterFixture {
  private static final Flashback.FlashbackRequest GOAL =
      new Flashback.FlashbackRequest(KeyRange.ALL, 10, 20, 0);
  private static final Flashback.FlashbackRequest WHOLE =
      new Flashback.FlashbackRequest(KeyRange.ALL, 10, 20, 21);

  private final Env env = SystemEnv.create();
  private final Loop timers = env.loops().open("test-timers", FlashbackTest::fail);
  private final Loops.Pool pool = env.loops().pool("test-txn", 2, 64, FlashbackTest::fail);

  private static void fail(Throwable thrown) {
    throw new AssertionError(thrown);
  }

  @BeforeEach
  void startCluster() throws IOException {
    growToThree(cluster);
    commit("a", "old", 5, 6);
    commit("a", "new", 12, 13);
    commit("b", "new", 12, 13);
  }

  @Override
  @AfterEach
  void stop() {
    super.stop();
    pool.close();
    timers.close();
  }

  private void commit(String key, String value, long startTs, long commitTs) {
    var version = StoredKeys.version(StoredKeys.of(key.getBytes(UTF_8)), commitTs);
    var record = WriteRecord.of(WriteRecord.Kind.PUT, startTs, value.getBytes(UTF_8));
    var put = new Mutation.Put(ColumnFamily.WRITE, version, record.encode());
    until(() ->
        cluster.write(leader(), new WriteCommand.Mutate(List.of(put)))
            instanceof WriteOutcome.Applied);
  }

  private Flashback flashback(int number) {
    var store = cluster.store(number);
    var memory = new ConcurrencyManager();
    return new Flashback(
        store,
        new TxnScheduler(
            new TxnScheduler.Dependencies(
                store,
                env.clock(),
                pool,
                pool,
                timers,
                memory,
                new LatestWriteCache(0, 0),
                PessimisticLockTable.Limits.DEFAULT,
                WaiterManager.DeadlockListener.NONE,
                () -> CompletableFuture.completedFuture(30L))));
  }

  private TxnOutcome<String> prepare() {
    var done = new CompletableFuture<TxnOutcome<String>>();
    int number = leader();
    flashback(number).prepare(cluster.context(number, false), GOAL, done::complete);
    return done.join();
  }

  private TxnOutcome<String> restore() {
    var done = new CompletableFuture<TxnOutcome<String>>();
    int number = leader();
    flashback(number).restore(cluster.context(number, false), WHOLE, done::complete);
    return done.join();
  }

  private static boolean isDone(TxnOutcome<String> outcome) {
    return outcome.equals(new TxnOutcome.Completed<>(""));
  }

  /// The value at that timestamp, or the error.
  private String read(String key, long timestamp) {
    int number = leader();
    return read(number, cluster.context(number, false).at(timestamp), key);
  }

  private String read(int number, RegionContext context, String key) {
    var granted = new CompletableFuture<ReadOutcome>();
    cluster.store(number).read(context, granted::complete);
    return switch (granted.join()) {
      case ReadOutcome.Refused(var error) -> error.getClass().getSimpleName();
      case ReadOutcome.Granted(var view) -> {
        var at = MvccReadOptions.snapshot(context.moment());
        try (var point =
            new PointGetter(
                view.reads(), new ConcurrencyManager(), new LatestWriteCache(0, 0), at)) {
          yield point.get(StoredKeys.of(key.getBytes(UTF_8))) instanceof GetResult.Value value
              ? new String(value.bytes(), UTF_8)
              : "-";
        }
      }
    };
  }

  @Test
  void otherRequestsAreRejectedUntilItEndsEvenAfterALeaderChangeOrRestart() throws IOException {
    until(() -> isDone(prepare()));
    assertThat(read("a", 30)).isEqualTo("FlashbackInProgress");
    assertThat(read("a", 15)).isEqualTo("new");
    assertThat(cluster.put(leader(), "raw", "1"))
        .isEqualTo(
            new WriteOutcome.Refused(
                new RegionError.FlashbackInProgress(cluster.region().orElseThrow().id(), 20)));
    assertThat(cluster.split(leader(), "m")).isInstanceOf(SplitOutcome.Refused.class);

    int old = leader();
    cluster.kill(old);
    until(() -> cluster.leaderStore().filter(number -> number != old).isPresent());
    until(() -> read("a", 30).equals("FlashbackInProgress"));
    cluster.start(old);
    int follower = old;
    until(() ->
        read(follower, cluster.context(follower, true).at(30), "a").equals("FlashbackInProgress"));

    until(() -> isDone(restore()));
    until(() -> read("a", 30).equals("old"));
    assertThat(read("b", 30)).isEqualTo("-");
    assertThat(read("b", 15)).isEqualTo("new");
    assertThat(isDone(restore())).isTrue();
    until(() -> cluster.put(leader(), "raw", "1") instanceof WriteOutcome.Applied);
    until(() -> cluster.split(leader(), "m") instanceof SplitOutcome.Done);
  }

  @Test
  void aLaggingStoreGetsTheFlashbackStateFromASnapshot() {
    long id = cluster.region().orElseThrow().id();
    int away = leader() % 3 + 1;
    cluster.isolate(away);
    String large = "x".repeat(64 << 10);
    until(() -> {
      var _ = cluster.put(leader(), "raw", large);
      return cluster.raftLog(leader()).truncatedIndex(id) > cluster.raftLog(away).lastIndex(id);
    });
    until(() -> isDone(prepare()));
    cluster.reconnect(away);
    until(() -> {
      var here = LocalStateStorage.peer(cluster.engine(away), id);
      return here.isPresent() && here.get().region().flashback() == 20;
    });
    assertThat(cluster.snapshotsDelivered()).isGreaterThan(2);
    until(() -> isDone(restore()));
    until(() -> read("a", 30).equals("old"));
  }

  @Test
  void aPreparedFlashbackCanFinishAfterTheSafePointHasPassedIt() {
    until(() -> isDone(prepare()));
    for (int number = 1; number <= 3; number++) {
      cluster.store(number).safePoints().advance(GcSafePoints.of(15));
    }
    until(() -> prepare().toString().contains("GC safe point"));
    until(() -> read("a", 30).equals("FlashbackInProgress"));
    until(() -> isDone(restore()));
    until(() -> read("a", 30).equals("old"));
  }
}
