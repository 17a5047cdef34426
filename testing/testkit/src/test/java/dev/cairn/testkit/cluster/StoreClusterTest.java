package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.served;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.region.LocalStateStorage;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the lifecycle of a Region on several stores, through the stores' public API.
@Tag("full")
final class StoreClusterTest extends StoreClusterFixture {
  @Test
  void aSingleStoreServesWhatWasWritten() {
    put("a", "1");
    until(() -> holds(1, "a", "1", false));
    assertThat(cluster.get(1, "b", false)).isEmpty();
  }

  @Test
  void newReplicasGetASnapshotAndThenTheLog() throws IOException {
    for (int i = 0; i < 200; i++) {
      put("k" + i, "v" + i);
    }
    growToThree(cluster);
    assertThat(cluster.snapshotsDelivered()).isGreaterThanOrEqualTo(2);
    put("after", "growth");
    for (int store : List.of(1, 2, 3)) {
      assertThat(served(() -> cluster.get(store, "after", true))).contains("growth");
      assertThat(served(() -> cluster.get(store, "k199", true))).contains("v199");
    }
  }

  @Test
  void aFollowerNamesTheLeader() throws IOException {
    growToThree(cluster);
    put("a", "1");
    int leader = leader();
    int follower = leader == 1 ? 2 : 1;
    until(() ->
        cluster.put(follower, "a", "2") instanceof WriteOutcome.Refused(var error)
            && error instanceof RegionError.NotLeader(_, var known)
            && known != null
            && known.store() == cluster.idOf(leader));
  }

  @Test
  void anIdleRegionHibernatesOnAllStoresAndWakesUpForAWrite() throws IOException {
    growToThree(cluster);
    put("k", "v");
    for (int number = 1; number <= 3; number++) {
      var store = cluster.store(number);
      until(() -> store.hibernatedCount() == 1);
    }
    put("k", "w");
    until(() -> holds(1, "k", "w", true) && holds(2, "k", "w", true) && holds(3, "k", "w", true));
  }

  /// The idle time is a multiple of the heartbeat interval, so after a write that follows a
  /// heartbeat, every request to hibernate falls on the tick of a heartbeat.
  @Test
  void aRegionHibernatesAlsoOnTheTickOfAHeartbeat() throws IOException, InterruptedException {
    growToThree(cluster);
    var heartbeats = new Semaphore(0);
    cluster.dropMessages(message -> {
      if (message instanceof GroupMessage.OfRaft raft
          && raft.message() instanceof Message.Heartbeat) {
        heartbeats.release();
      }
      return false;
    });
    for (int round = 0; round < 3; round++) {
      put("k", "v");
      int leader = leader();
      heartbeats.drainPermits();
      // No polling here, which would delay the write past the next tick.
      var _ = heartbeats.tryAcquire(3, 1, TimeUnit.SECONDS);
      var _ = cluster.put(leader, "k", "w");
      until(() -> IntStream.of(1, 2, 3).allMatch(n -> cluster.store(n).hibernatedCount() == 1));
    }
  }

  @Test
  void aLeaderCrashLosesNothing() throws IOException {
    growToThree(cluster);
    for (int i = 0; i < 50; i++) {
      put("k" + i, "v" + i);
    }
    int old = leader();
    cluster.stop(old);
    until(() -> cluster.leaderStore().isPresent() && cluster.leaderStore().get() != old);
    put("after", "death");
    for (int i = 0; i < 50; i++) {
      var key = "k" + i;
      assertThat(served(() -> cluster.get(leader(), key, false))).contains("v" + i);
    }
    cluster.start(old);
    until(() -> holds(old, "after", "death", true));
  }

  @Test
  void allStoresRestartWithWhatWasAcknowledged() throws IOException {
    growToThree(cluster);
    for (int i = 0; i < 100; i++) {
      put("k" + i, "v" + i);
    }
    for (int store = 1; store <= 3; store++) {
      cluster.stop(store);
    }
    for (int store = 1; store <= 3; store++) {
      cluster.start(store);
    }
    put("after", "restart");
    for (int i = 0; i < 100; i++) {
      var key = "k" + i;
      assertThat(served(() -> cluster.get(leader(), key, false))).contains("v" + i);
    }
  }

  @Test
  void leadershipIsTransferredOnRequest() throws IOException {
    growToThree(cluster);
    put("a", "1");
    int target = leader() == 2 ? 3 : 2;
    until(() -> {
      cluster.requestLeaderTransfer(target);
      return cluster.leaderStore().orElse(0) == target;
    });
    put("a", "2");
    assertThat(served(() -> cluster.get(target, "a", false))).contains("2");
  }

  @Test
  void splitRegionsServeAllDataEvenAfterARestart() throws IOException {
    growToThree(cluster);
    for (int i = 0; i < 50; i++) {
      put("k" + i, "v" + i);
    }
    var parts = split("k2", "k35");
    assertThat(parts)
        .extracting(part -> part.range().toString())
        .containsExactly("[, k2)", "[k2, k35)", "[k35, ∞)");
    assertThat(parts.getLast().id())
        .as("the right part is the Region that was")
        .isEqualTo(cluster.region().orElseThrow().id());
    for (int i = 0; i < 50; i++) {
      putTo(parts, "k" + i, "w" + i);
    }
    for (int store = 1; store <= 3; store++) {
      cluster.stop(store);
    }
    for (int store = 1; store <= 3; store++) {
      cluster.start(store);
    }
    for (int i = 0; i < 50; i++) {
      assertThat(getFrom(parts, "k" + i)).contains("w" + i);
    }
  }

  @Test
  void anOversizedRegionSplits() throws IOException {
    cluster.close();
    var limits =
        ConfigRecords.with(
            CoprocessorSettings.DEFAULT,
            "region-split-size=64KiB,region-max-size=96KiB,batch-split-limit=3");
    startOn(new StoreCluster(root.resolve("small"), limits));
    var value = "v".repeat(1 << 10);
    for (int i = 0; i < 200; i++) {
      put("k%03d".formatted(i), value);
    }
    until(() -> cluster.store(1).regionCount() >= 2);
    assertThat(cluster.region().orElseThrow().range().end().isEmpty()).isTrue();
  }

  @Test
  void aRegionSplitsAtTheKeysPdRequests() throws IOException {
    growToThree(cluster);
    put("a", "1");
    until(() -> {
      cluster.requestSplit("m", "t");
      return cluster.region().orElseThrow().range().start().equals(Key.of("t"));
    });
    // A repeated command has a stale epoch and is ignored, as is one with keys outside the Region.
    cluster.requestSplit("m");
    for (int store = 1; store <= 3; store++) {
      int replica = store;
      until(() -> cluster.store(replica).regionCount() == 3);
    }
    assertThat(cluster.failures()).isEmpty();
  }

  @Test
  void aRegionSplitsInHalfWhenPdRequestsIt() {
    var value = "v".repeat(1 << 10);
    for (int i = 0; i < 200; i++) {
      put("k%03d".formatted(i), value);
    }
    until(() -> {
      cluster.requestSplit();
      return !cluster.region().orElseThrow().range().start().isEmpty();
    });
    assertThat(cluster.region().orElseThrow().range().start())
        .isBetween(Key.of("k050"), Key.of("k150"));
  }

  @Test
  void aRegionReportsItsBucketsToPd() throws IOException {
    cluster.close();
    var limits =
        ConfigRecords.with(
            CoprocessorSettings.DEFAULT,
            "region-split-size=256KiB,region-max-size=384KiB,batch-split-limit=3");
    startOn(new StoreCluster(root.resolve("buckets"), limits));
    assertThat(cluster.buckets()).isEmpty();
    // Incompressible values.
    var random = new Random(1);
    for (int i = 0; i < 200; i++) {
      put("k%03d".formatted(i), new BigInteger(8 << 10, random).toString(Character.MAX_RADIX));
    }
    until(() -> cluster.buckets().map(buckets -> buckets.keys().size()).orElse(0) >= 5);
    var buckets = cluster.buckets().orElseThrow();
    assertThat(buckets.keys().getFirst()).isEqualTo(Key.EMPTY);
    assertThat(buckets.keys().getLast()).isEqualTo(Key.EMPTY);
    assertThat(buckets.keys().subList(0, buckets.keys().size() - 1)).isSorted();
    assertThat(buckets.version() >>> Integer.SIZE).as("a term").isPositive();
    cluster.requestSplit("k100");
    until(() -> cluster.buckets().orElseThrow().keys().getFirst().equals(Key.of("k100")));
    assertThat(cluster.buckets().orElseThrow().version()).isGreaterThan(buckets.version());
  }

  @Test
  void invalidSplitKeysAreRejected() {
    put("b", "1");
    assertThat(cluster.split(1, "b", "b"))
        .isEqualTo(
            new SplitOutcome.Refused(
                new RegionError.BadSplit("split keys must ascend: b follows b")));
    var tooMany = IntStream.range(0, 16_385).mapToObj("k%05d"::formatted).toArray(String[]::new);
    assertThat(cluster.split(1, tooMany))
        .isEqualTo(
            new SplitOutcome.Refused(
                new RegionError.BadSplit("a region is split at up to 16384 keys at once")));
    var parts = split("m");
    assertThat(cluster.split(1, "c"))
        .as("with the epoch of the right part")
        .isInstanceOfSatisfying(
            SplitOutcome.Refused.class,
            refused -> assertThat(refused.error()).isInstanceOf(RegionError.BadSplit.class));
    assertThat(parts).hasSize(2);
  }

  /// TiKV skips them too.
  @Test
  void keysThatAreNoNewBoundAreSkipped() {
    put("b", "1");
    split("m");
    assertThat(cluster.split(1, "c", "m", "p"))
        .isInstanceOfSatisfying(
            SplitOutcome.Done.class,
            done ->
                assertThat(done.regions())
                    .map(part -> part.range().start())
                    .containsExactly(Key.of("m"), Key.of("p")));
  }

  @Test
  @Tag("soak")
  void aRequestMayHaveMoreKeysThanOneSplit() {
    put("b", "1");
    var keys = IntStream.range(0, 2_100).mapToObj("k%04d"::formatted).toArray(String[]::new);
    assertThat(cluster.split(1, keys))
        .isInstanceOfSatisfying(
            SplitOutcome.Done.class, done -> assertThat(done.regions()).hasSize(2_101));
  }

  @Test
  void aStoreThatMissedASplitCatchesUp() throws IOException {
    growToThree(cluster);
    put("a", "1");
    put("z", "1");
    int away = leader() == 3 ? 2 : 3;
    cluster.isolate(away);
    var parts = split("m");
    putTo(parts, "a", "2");
    putTo(parts, "z", "2");
    cluster.reconnect(away);
    until(() -> cluster.store(away).regionCount() == 2);
    long left = parts.getFirst().id();
    until(() ->
        LocalStateStorage.applied(cluster.engine(away), left)
            .equals(LocalStateStorage.applied(cluster.engine(leader()), left)));
    // The other store may only follow the left Region, and lag too.
    until(() ->
        Arrays.equals(
            cluster.engine(away).get(ColumnFamily.DEFAULT, new byte[] {'z', 'a'}),
            new byte[] {'2'}));
    assertThat(cluster.failures()).isEmpty();
  }

  private List<Region> split(String... keys) {
    var parts = new AtomicReference<List<Region>>();
    until(() -> {
      if (cluster.split(leader(), keys) instanceof SplitOutcome.Done(var regions)) {
        parts.set(regions);
        return true;
      }
      return false;
    });
    until(() -> cluster.region().orElseThrow().epoch().equals(parts.get().getFirst().epoch()));
    return parts.get();
  }

  private static Region of(List<Region> parts, String key) {
    return parts.stream()
        .filter(part -> part.range().contains(Key.of(key)))
        .findFirst()
        .orElseThrow();
  }

  private void putTo(List<Region> parts, String key, String value) {
    var part = of(parts, key);
    until(() -> {
      for (int store = 1; store <= 3; store++) {
        if (cluster.put(store, part, key, value) instanceof WriteOutcome.Applied) {
          return true;
        }
      }
      return false;
    });
  }

  private Optional<String> getFrom(List<Region> parts, String key) {
    var part = of(parts, key);
    var found = new AtomicReference<Optional<String>>();
    until(() -> {
      for (int store = 1; store <= 3; store++) {
        try {
          found.set(cluster.get(store, part, key));
          return true;
        } catch (ReadRejectedException _) {
          // Try the next store.
        }
      }
      return false;
    });
    return found.get();
  }

  @Test
  void anIsolatedLeaderServesNoReadsAndIsReplaced() throws IOException {
    growToThree(cluster);
    put("a", "1");
    int old = leader();
    cluster.isolate(old);
    until(() -> cluster.leaderStore().orElse(old) != old);
    put("a", "2");
    until(() -> {
      try {
        cluster.get(old, "a", false);
        return false;
      } catch (ReadRejectedException _) {
        return true;
      }
    });
    cluster.reconnect(old);
    until(() -> holds(old, "a", "2", true));
  }

  @Test
  void compareAndSwapIsDecidedInTheOrderOfTheLog() {
    var create =
        new WriteCommand.CompareAndSwap(
            ColumnFamily.DEFAULT, new byte[] {'k'}, null, new byte[] {'1'});
    until(() -> cluster.write(1, create) instanceof WriteOutcome.Swapped);
    var again = (WriteOutcome.Swapped) cluster.write(1, create);
    assertThat(again.swapped()).isFalse();
    assertThat(again.previous()).containsExactly('1');
    var next =
        new WriteCommand.CompareAndSwap(
            ColumnFamily.DEFAULT, new byte[] {'k'}, new byte[] {'1'}, new byte[] {'2'});
    assertThat(((WriteOutcome.Swapped) cluster.write(1, next)).swapped()).isTrue();
    assertThat(cluster.get(1, "k", false)).contains("2");
  }

  @Test
  void aWriteBasedOnAReadFromAnotherTermIsRejected() throws IOException {
    growToThree(cluster);
    put("k", "1");
    int first = leader();
    var before = view(first);
    int other = first == 1 ? 2 : 1;
    until(() -> {
      cluster.requestLeaderTransfer(other);
      return cluster.leaderStore().equals(Optional.of(other));
    });
    until(() -> {
      cluster.requestLeaderTransfer(first);
      return cluster.leaderStore().equals(Optional.of(first));
    });
    var now = view(first);
    var address = cluster.context(first, false);
    assertThat(cluster.put(first, address.fencedBy(before), "k", "2"))
        .isEqualTo(new WriteOutcome.Refused(new RegionError.StaleCommand()));
    assertThat(cluster.put(first, address.fencedBy(now), "k", "3"))
        .isInstanceOf(WriteOutcome.Applied.class);
    assertThat(served(() -> cluster.get(first, "k", false))).contains("3");
  }

  private RegionView view(int number) {
    var granted = new AtomicReference<RegionView>();
    until(() -> {
      var outcome = new CompletableFuture<ReadOutcome>();
      cluster.store(number).read(cluster.context(number, false), outcome::complete);
      if (outcome.join() instanceof ReadOutcome.Granted(var view)) {
        granted.set(view);
      }
      return granted.get() != null;
    });
    return granted.get();
  }

  @Test
  void expiredKeysAreDeletedOnEveryReplicaAndAgainAfterARestart() throws IOException {
    growToThree(cluster);
    var format = RawFormat.V1TTL;
    byte[] soon = {'s'};
    byte[] later = {'l'};
    var puts =
        new WriteCommand.Mutate(
            List.of(
                new Mutation.Put(ColumnFamily.DEFAULT, soon, format.encode(soon, 10)),
                new Mutation.Put(ColumnFamily.DEFAULT, later, format.encode(later, 11))));
    until(() -> cluster.write(leader(), puts) instanceof WriteOutcome.Applied);
    var expire =
        new WriteCommand.DeleteExpired(
            ColumnFamily.DEFAULT, List.of(soon, later, new byte[] {'n'}), format, 10);
    until(() -> cluster.write(leader(), expire) instanceof WriteOutcome.Applied);
    for (int store = 1; store <= 3; store++) {
      int replica = store;
      until(() -> holdsOnlyTheUnexpiredKey(replica));
    }
    int follower = leader() == 1 ? 2 : 1;
    cluster.stop(follower);
    cluster.start(follower);
    until(() -> holdsOnlyTheUnexpiredKey(follower));
  }

  private boolean holdsOnlyTheUnexpiredKey(int number) {
    try {
      return cluster.get(number, "s", true).isEmpty() && cluster.get(number, "l", true).isPresent();
    } catch (ReadRejectedException _) {
      return false;
    }
  }

  @Test
  void aTransferBeforeShutdownFirstProposesTheWritesThatAPauseHolds() throws IOException {
    growToThree(cluster);
    var outcome = new AtomicReference<WriteOutcome>();
    var held =
        new WriteCommand.Mutate(
            List.of(new Mutation.Put(ColumnFamily.DEFAULT, new byte[1], new byte[1])));
    cluster.setPacing((_, _) -> Duration.ofSeconds(2).toNanos());
    // Repeated, because an election may also reject the write.
    for (int attempt = 0;
        attempt < 3 && !(outcome.get() instanceof WriteOutcome.Applied);
        attempt++) {
      put("starts", "the pause");
      int leader = leader();
      outcome.set(null);
      cluster.store(leader).write(cluster.context(leader, false), held, outcome::set);
      cluster.store(leader).transferAllLeaders();
      until(() -> outcome.get() != null);
    }
    assertThat(outcome.get()).isInstanceOf(WriteOutcome.Applied.class);
  }

  @Test
  void aFewLargeEntriesAreCompactedLongBeforeTheSizeLimit() {
    long region = cluster.region().orElseThrow().id();
    for (int i = 0; i < 8; i++) {
      put("k" + i, "v".repeat(32 << 10));
    }
    cluster.engine(1).flush();
    until(() -> {
      // Unlike a write, this keeps the Region awake without adding an entry.
      cluster.requestLeaderTransfer(1);
      return cluster.raftLog(1).truncatedIndex(region) > 5;
    });
  }

  @Test
  void theLogIsCompactedOnceItsEffectsAreDurable() throws IOException {
    for (int i = 0; i < 300; i++) {
      put("k" + i, "v" + i);
    }
    long region = cluster.region().orElseThrow().id();
    assertThat(cluster.raftLog(1).truncatedIndex(region)).isEqualTo(5);
    cluster.engine(1).flush();
    until(() -> {
      // The Region may have hibernated during the flush, and then compacts nothing.
      put("awake", "1");
      return cluster.raftLog(1).truncatedIndex(region) > 100;
    });
    cluster.stop(1);
    cluster.start(1);
    until(() -> holds(1, "k299", "v299", false));
  }
}
