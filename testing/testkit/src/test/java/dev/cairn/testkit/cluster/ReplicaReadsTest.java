package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.served;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.raft.Message;
import dev.cairn.store.message.SplitOutcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests transactional follower reads and stale reads, on three stores with one Region.
final class ReplicaReadsTest extends StoreClusterFixture {
  private static final Key KEY = StoredKeys.of(Key.of("k").bytes());

  private int leader;
  private int follower;

  @BeforeEach
  void startCluster() throws IOException {
    growToThree(cluster);
    put("k", "1");
    leader = cluster.leaderStore().orElseThrow();
    follower = leader == 1 ? 2 : 1;
  }

  private ReadOutcome read(int store, ReadFrom from) {
    var known = cluster.context(store, true);
    var context =
        new RegionContext(
            known.region(), known.store(), 0, known.epoch(), 0, from, known.diskAtMost());
    var done = new CompletableFuture<ReadOutcome>();
    cluster.store(store).read(context, done::complete);
    return done.join();
  }

  private ReadOutcome readNewest(int store, long timestamp) {
    var only = new KeyRange(KEY, KEY.next());
    return read(store, new ReadFrom.AnyReplica(new ReadIntent(timestamp, List.of(only))));
  }

  /// Installs the same memory locks on every store, because any of them may become leader.
  private ConcurrencyManager guard() {
    var memory = new ConcurrencyManager();
    IntStream.rangeClosed(1, 3)
        .forEach(store -> cluster.store(store).setReadGuard(new ReplicaReadLockChecker(memory)));
    return memory;
  }

  private static Lock lock(long startTs, long minCommitTs) {
    return Lock.of(Lock.Kind.PUT, KEY, startTs).minCommitTs(minCommitTs).build();
  }

  /// Otherwise an async commit or 1PC on the leader could change a result that the follower has
  /// already returned.
  @Test
  void aFollowerReadAdvancesTheLeadersMaxTs() {
    var memory = guard();
    until(() -> readNewest(follower, 50) instanceof ReadOutcome.Granted);
    try (var held = memory.newLockGuard()) {
      assertThat(held.put(KEY, 40, bound -> lock(40, bound)).minCommitTs()).isEqualTo(51);
    }
  }

  @Test
  void aFollowerReadSeesTheLeadersMemoryLocks() {
    var memory = guard();
    try (var held = memory.newLockGuard()) {
      held.put(KEY, 40, bound -> lock(40, bound));
      until(() ->
          readNewest(follower, 50) instanceof ReadOutcome.Refused(var error)
              && error instanceof RegionError.ReadHeld(_, var why)
              && ReplicaReadLockChecker.toKeyError(why).getLocked().getLockVersion() == 40);
    }
    until(() -> readNewest(follower, 50) instanceof ReadOutcome.Granted);
  }

  // Stale reads

  private boolean servesStaleRead(int store, long timestamp) {
    return read(store, new ReadFrom.Stale(timestamp)) instanceof ReadOutcome.Granted;
  }

  private Map<RegionView, Long> resolved(int store, long timestamp) {
    return cluster.store(store).leaderRegions().stream()
        .collect(Collectors.toMap(view -> view, _ -> timestamp));
  }

  /// Keeps publishing the leader's resolved ts until the store can serve a stale read.
  private void awaitSafeTs(int store, long timestamp) {
    until(() -> {
      if (cluster.leaderStore().orElseThrow() == store) {
        // The leader's own safe ts advances only under a lease, which ends in hibernation.
        put("awake", "1");
      }
      IntStream.rangeClosed(1, 3)
          .forEach(one -> cluster.store(one).publishResolvedTs(resolved(one, timestamp)));
      return servesStaleRead(store, timestamp);
    });
  }

  @Test
  void everyReplicaServesStaleReadsUpToTheResolvedTs() {
    assertThat(servesStaleRead(follower, 500)).isFalse();
    for (int store = 1; store <= 3; store++) {
      awaitSafeTs(store, 500);
    }
    assertThat(read(follower, new ReadFrom.Stale(501)))
        .isEqualTo(
            new ReadOutcome.Refused(
                new RegionError.DataNotReady(
                    cluster.region().orElseThrow().id(), cluster.peerOn(follower).id(), 500)));
    assertThat(cluster.store(follower).minSafeTs(0)).isEqualTo(500);
  }

  @Test
  void aLaggingReplicaHasALowerSafeTs() {
    awaitSafeTs(follower, 500);
    long behind = cluster.idOf(follower);
    cluster.dropMessages(message ->
        message.to().store() == behind
            && message instanceof GroupMessage.OfRaft raft
            && raft.message() instanceof Message.Append);
    put("k", "2");
    int third = 6 - leader - follower;
    awaitSafeTs(third, 600);
    assertThat(servesStaleRead(follower, 600)).isFalse();
    assertThat(servesStaleRead(follower, 500)).isTrue();
    cluster.dropMessages(_ -> false);
    awaitSafeTs(follower, 600);
    assertThat(served(() -> cluster.get(follower, "k", true))).contains("2");
  }

  @Test
  void aHibernatedRegionServesStaleReadsWithoutWakingUp() {
    for (int number = 1; number <= 3; number++) {
      var store = cluster.store(number);
      until(() -> store.hibernatedCount() == 1);
    }
    awaitSafeTs(follower, 500);
    assertThat(cluster.store(follower).hibernatedCount()).isEqualTo(1);
  }

  @Test
  void aDeposedLeadersResolvedTsIsIgnored() {
    awaitSafeTs(follower, 500);
    var before = resolved(leader, 900);
    until(() -> {
      cluster.requestLeaderTransfer(follower);
      return cluster.leaderStore().orElseThrow() == follower;
    });
    int third = 6 - leader - follower;
    cluster.store(leader).publishResolvedTs(before);
    cluster.store(leader).publishResolvedTs(before);
    awaitSafeTs(third, 700);
    assertThat(servesStaleRead(third, 900)).isFalse();
    assertThat(servesStaleRead(third, 500)).isTrue();
  }

  @Test
  void aResolvedTsFromBeforeASplitIsIgnored() {
    awaitSafeTs(follower, 500);
    var before = resolved(leader, 900);
    until(() -> cluster.split(leader, "m") instanceof SplitOutcome.Done);
    cluster.store(leader).publishResolvedTs(before);
    awaitSafeTs(follower, 600);
    assertThat(servesStaleRead(follower, 900)).isFalse();
  }
}
