package dev.cairn.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.Message;
import dev.cairn.store.command.ChangePeers.Kind;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.region.DataKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests destroying a key range on one store, and in a Region with several replicas.
@Timeout(120)
final class DestroyRangeTest {
  @TempDir Path root;
  private StoreCluster cluster;

  @BeforeEach
  void startCluster() throws IOException {
    cluster = new StoreCluster(root);
    start();
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.failures()).isEmpty();
  }

  private void start() throws IOException {
    cluster.start(1);
    await().atMost(Duration.ofSeconds(30)).until(() -> cluster.leaderStore().isPresent());
  }

  private void put(String key) {
    await()
        .atMost(Duration.ofSeconds(30))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> cluster.put(1, key, "value") instanceof WriteOutcome.Applied);
  }

  private CompletableFuture<Optional<RegionError>> startDestroy(
      int store, String start, String end) {
    var done = new CompletableFuture<Optional<RegionError>>();
    cluster
        .store(store)
        .destroyRange(
            new KeyRange(Key.of(start), Key.of(end)),
            error -> done.complete(Optional.ofNullable(error)));
    return done;
  }

  private void destroy(int store, String start, String end) {
    assertThat(startDestroy(store, start, end).join()).isEmpty();
  }

  private void addFollowers() throws IOException {
    ClusterSetup.addVoter(cluster, 2);
    ClusterSetup.addVoter(cluster, 3);
  }

  private boolean holds(int store, String key) {
    return cluster.engine(store).get(ColumnFamily.DEFAULT, DataKeys.encode(Key.of(key).bytes()))
        != null;
  }

  /// Waits until the stores have applied all earlier writes.
  private void assertGoneFrom(String key, int... stores) {
    var marker = "marker" + cluster.newId();
    put(marker);
    for (int store : stores) {
      await().atMost(Duration.ofSeconds(30)).until(() -> holds(store, marker));
      assertThat(holds(store, key)).as("%s on store %d", key, store).isFalse();
    }
  }

  private void dropEntriesFor(int store) {
    long id = cluster.idOf(store);
    cluster.dropMessages(message ->
        message.to().store() == id
            && message instanceof GroupMessage.OfRaft raft
            && raft.message() instanceof Message.Append);
  }

  static List<FormatLevel> levels() {
    return List.of(FormatLevel.LEVEL_3, FormatLevel.LEVEL_4);
  }

  @ParameterizedTest
  @MethodSource("levels")
  void aLaggingFollowerAnswersOnlyOnceItHasLostTheWritesThatItLacked(FormatLevel level)
      throws IOException {
    cluster.setFormatLevel(level);
    addFollowers();
    dropEntriesFor(3);
    put("b1");

    var lagging = startDestroy(3, "b", "c");
    destroy(2, "b", "c");
    destroy(1, "b", "c");
    assertThat(lagging).isNotDone();
    cluster.dropMessages(_ -> false);

    assertThat(lagging.join()).isEmpty();
    assertGoneFrom("b1", 1, 2, 3);
  }

  @Test
  void aReplicaThatIsCreatedBetweenTheCallsLosesTheRangeToo() throws IOException {
    put("b1");
    long store = cluster.start(2);
    destroy(2, "b", "c");
    var learner = new PeerChange(Kind.ADD_LEARNER, cluster.newId(), store);
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          cluster.sendCommand(List.of(learner));
          return holds(2, "b1");
        });

    destroy(1, "b", "c");

    assertGoneFrom("b1", 1, 2);
  }

  @Test
  void aCallToOneFollowerReachesAllReplicasAndSurvivesTheirCrash() throws IOException {
    addFollowers();
    put("b1");
    cluster.kill(3);

    destroy(2, "b", "c");
    cluster.kill(2);
    cluster.start(2);
    cluster.start(3);

    assertGoneFrom("b1", 1, 2, 3);
  }

  @Test
  void aDelayedRequestDoesNotDeleteALaterWrite() throws IOException {
    addFollowers();
    put("b1");
    var delayed = new CompletableFuture<GroupMessage>();
    cluster.dropMessages(
        message -> message instanceof GroupMessage.DestroyRange && delayed.complete(message));
    destroy(2, "b", "c");
    put("b2");

    cluster.store(1).inbound().deliver(delayed.join());

    assertGoneFrom("b1", 1, 2, 3);
    assertThat(holds(1, "b2")).isTrue();
  }

  @Test
  void aDelayedRequestToAnEarlierLeaderDoesNotDeleteALaterWrite() throws IOException {
    addFollowers();
    put("b1");
    var delayed = new CompletableFuture<GroupMessage>();
    cluster.dropMessages(message -> {
      if (message instanceof GroupMessage.DestroyRange) {
        delayed.complete(message);
      }
      return message instanceof GroupMessage.DestroyRange;
    });
    var call = startDestroy(2, "b", "c");
    var request = delayed.join();
    moveLeader(2);
    if (call.join().isPresent()) {
      destroy(2, "b", "c");
    }
    moveLeader(1);
    put("b2");
    cluster.store(1).inbound().deliver(request);
    assertGoneFrom("b1", 1, 2, 3);
    assertThat(holds(1, "b2")).isTrue();
  }

  private void moveLeader(int store) {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> {
          cluster.requestLeaderTransfer(store);
          return cluster.leaderStore().orElse(0) == store;
        });
  }

  @Test
  void destroysKeysInsideTheRangeDurablyAndKeepsTheRest() throws IOException {
    for (char first = 'a'; first <= 'e'; first++) {
      for (int i = 0; i < 100; i++) {
        put(first + "%03d".formatted(i));
      }
      cluster.engine(1).flush();
    }
    destroy(1, "b050", "d");
    assertHolds();

    cluster.kill(1);
    start();
    assertHolds();
    put("b060");
    assertThat(cluster.get(1, "b060", false)).isPresent();
  }

  private void assertHolds() {
    await()
        .atMost(Duration.ofSeconds(30))
        .ignoreException(ReadRejectedException.class)
        .until(() -> cluster.get(1, "a000", false).isPresent());
    for (String there : new String[] {"a099", "b000", "b049", "d000", "d099", "e099"}) {
      assertThat(cluster.get(1, there, false)).as(there).isPresent();
    }
    for (String gone : new String[] {"b050", "b099", "c000", "c050", "c099"}) {
      assertThat(cluster.get(1, gone, false)).as(gone).isEmpty();
    }
  }
}
