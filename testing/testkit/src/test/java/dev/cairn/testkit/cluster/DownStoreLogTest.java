package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.addVoter;
import static dev.cairn.testkit.cluster.ClusterSetup.served;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.peer.PeerServices;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Store 3 is down, and the Region's log stays below its own limit.
@Tag("full")
final class DownStoreLogTest {
  private static final long SMALL_LOG = 32 << 10;
  private static final long LARGE_LOG = 1L << 30;

  @TempDir Path root;
  private StoreCluster cluster;

  private void start(long leaderLimit, long followerLimit) throws IOException {
    cluster = new StoreCluster(root);
    cluster.setRaftLogBytesMax(leaderLimit);
    cluster.start(1);
    until(() -> cluster.leaderStore().isPresent());
    cluster.setRaftLogBytesMax(followerLimit);
    addVoter(cluster, 2);
    addVoter(cluster, 3);
    cluster.stop(3);
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.failures()).isEmpty();
  }

  private void put(int count, String value) {
    for (int i = 0; i < count; i++) {
      var key = "k" + i;
      Callable<Boolean> put =
          () ->
              cluster.put(cluster.leaderStore().orElse(1), key, value)
                  instanceof WriteOutcome.Applied;
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .until(put);
    }
  }

  @Test
  void theOthersTruncatePastItAndItCatchesUpByASnapshot() throws IOException {
    start(SMALL_LOG, SMALL_LOG);
    long region = cluster.region().orElseThrow().id();
    var value = "v".repeat(4096);
    put(100, value);
    until(() -> cluster.raftLog(1).sizeBytes(region) <= SMALL_LOG);
    until(() -> cluster.raftLog(2).sizeBytes(region) <= SMALL_LOG);

    long snapshots = cluster.snapshotsDelivered();
    cluster.start(3);
    assertThat(served(() -> cluster.get(3, "k0", true))).contains(value);
    assertThat(served(() -> cluster.get(3, "k99", true))).contains(value);
    until(() -> cluster.snapshotsDelivered() > snapshots);
  }

  @Test
  void aFollowerWithLessRoomKeepsOnlyWhatAMergeMayNeed() throws IOException {
    start(LARGE_LOG, SMALL_LOG);
    long region = cluster.region().orElseThrow().id();
    long firstTerm = cluster.raftLog(1).lastTerm(region);
    put(1200, "v".repeat(100));
    var log = cluster.raftLog(2);
    until(() ->
        log.lastIndex(region) - log.truncatedIndex(region) <= PeerServices.MERGE_TAIL_ENTRIES_MAX);
    // After an election, store 2 may have truncated further as the leader.
    assertThat(log)
        .satisfiesAnyOf(
            _ ->
                assertThat(log.lastIndex(region) - log.truncatedIndex(region))
                    .isEqualTo(PeerServices.MERGE_TAIL_ENTRIES_MAX),
            _ -> assertThat(log.lastTerm(region)).isGreaterThan(firstTerm));
  }
}
