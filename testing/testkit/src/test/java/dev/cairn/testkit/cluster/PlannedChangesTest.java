package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.mvcc.TxnOutcome;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.command.AcquirePessimisticLock;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.pd.RegionScheduleCommand;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that in-memory pessimistic locks survive leader transfers, splits and merges.
final class PlannedChangesTest extends StoreClusterFixture {
  private static final long HOLDER = 10;
  private static final long OTHER = 20;

  private final Env env = SystemEnv.create();
  private final Map<Integer, TxnScheduler> transactions = new HashMap<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private Loop timers;
  private Loops.Pool pool;

  @BeforeEach
  void start() throws IOException {
    timers = env.loops().open("timers", failure::set);
    pool = env.loops().pool("txn", 2, 1_000, failure::set);
    growToThree(cluster);
    for (int number = 1; number <= 3; number++) {
      var those =
          new TxnScheduler(
              new TxnScheduler.Dependencies(
                  cluster.store(number),
                  env.clock(),
                  pool,
                  pool,
                  timers,
                  new ConcurrencyManager(),
                  new LatestWriteCache(0, 0),
                  PessimisticLockTable.Limits.DEFAULT,
                  WaiterManager.DeadlockListener.NONE,
                  () -> CompletableFuture.completedFuture(1L)));
      transactions.put(number, those);
      cluster.store(number).setPreAdminHook(those::persistLocksBefore);
    }
  }

  @Override
  @AfterEach
  void stop() {
    super.stop();
    pool.close();
    timers.close();
    assertThat(failure.get()).isNull();
  }

  /// Requests a lock from the key's leader, retrying until one responds.
  private PessimisticLockResponse lock(long startTs, String key) {
    var request =
        PessimisticLockRequest.newBuilder()
            .setStartVersion(startTs)
            .setForUpdateTs(startTs)
            .setPrimaryLock(ByteString.copyFromUtf8(key))
            .setLockTtl(60_000)
            .setWaitTimeout(-1)
            .addMutations(
                Mutation.newBuilder()
                    .setOp(Op.PessimisticLock)
                    .setKey(ByteString.copyFromUtf8(key)))
            .build();
    var response = new AtomicReference<@Nullable PessimisticLockResponse>();
    until(() -> {
      for (var store : transactions.entrySet()) {
        for (var view : cluster.store(store.getKey()).leaderRegions()) {
          if (view.region()
              .range()
              .contains(TxnProtoConverter.toStored(ByteString.copyFromUtf8(key)))) {
            sendLockRequest(store.getValue(), view.region(), request, response);
          }
        }
      }
      return response.get() != null;
    });
    return Objects.requireNonNull(response.get());
  }

  private static void sendLockRequest(
      TxnScheduler store,
      Region region,
      PessimisticLockRequest request,
      AtomicReference<@Nullable PessimisticLockResponse> answer) {
    var done = new CompletableFuture<TxnOutcome<PessimisticLockResponse>>();
    store.execute(
        new RegionContext(region.id(), 0, 0, region.epoch(), 0, false),
        new AcquirePessimisticLock(request),
        done::complete);
    if (done.join() instanceof TxnOutcome.Completed<PessimisticLockResponse>(var response)) {
      answer.set(response);
    }
  }

  private void acquireLocks(String... keys) {
    for (String key : keys) {
      assertThat(lock(HOLDER, key).getErrorsList()).isEmpty();
      byte[] stored = TxnProtoConverter.toStored(ByteString.copyFromUtf8(key)).bytes();
      assertThat(transactions.keySet())
          .allSatisfy(number ->
              assertThat(cluster.store(number).leaderRegions())
                  .allMatch(view -> view.reads().get(ColumnFamily.LOCK, stored) == null));
    }
  }

  private void assertStillLocked(String... keys) {
    for (String key : keys) {
      assertThat(lock(OTHER, key).getErrorsList())
          .as(key)
          .map(error -> error.getLocked().getLockVersion())
          .containsExactly(HOLDER);
    }
  }

  @Test
  void locksSurviveALeaderTransfer() {
    acquireLocks("c");
    int before = leader();
    int after = before % 3 + 1;
    until(() -> {
      if (leader() != after) {
        cluster.requestLeaderTransfer(after);
      }
      return leader() == after;
    });
    assertStillLocked("c");
  }

  @Test
  void locksSurviveTransferringAllLeaders() {
    acquireLocks("c");
    int before = leader();
    cluster.store(before).transferAllLeaders();
    until(() -> leader() != before);
    assertStillLocked("c");
  }

  /// Otherwise a key's lock and its versions could end up in different Regions.
  @Test
  void aSplitNeverSeparatesAKeyFromItsVersions() {
    acquireLocks("c");
    var stored = TxnProtoConverter.toStored(ByteString.copyFromUtf8("c"));
    var leader = cluster.store(leader());
    var region = leader.leaderRegions().getFirst().region();
    var done = new CompletableFuture<SplitOutcome>();
    leader.split(
        new RegionContext(region.id(), 0, 0, region.epoch(), 0, false),
        List.of(stored.next()),
        done::complete);
    assertThat(done.join())
        .isInstanceOfSatisfying(
            SplitOutcome.Done.class,
            parts -> assertThat(parts.regions().getLast().range().start()).isEqualTo(stored));
  }

  @Test
  void locksSurviveASplitAndAMerge() {
    acquireLocks("c", "x");
    var parts = new AtomicReference<List<Region>>(List.of());
    until(() -> {
      if (cluster.split(leader(), "m") instanceof SplitOutcome.Done(var regions)) {
        parts.set(regions);
      }
      return parts.get().size() == 2;
    });
    assertStillLocked("c", "x");
    acquireLocks("d", "y");
    long left = parts.get().getFirst().id();
    long right = parts.get().getLast().id();
    until(() -> cluster.hasNoPendingPeers(left) && cluster.hasNoPendingPeers(right));
    until(() -> {
      var source = cluster.region(left).orElseThrow();
      var target = cluster.region(right).orElseThrow();
      cluster.sendCommand(new RegionScheduleCommand.Merge(left, source.epoch(), target));
      return target.range().equals(KeyRange.ALL);
    });
    assertStillLocked("c", "d", "x", "y");
  }
}
