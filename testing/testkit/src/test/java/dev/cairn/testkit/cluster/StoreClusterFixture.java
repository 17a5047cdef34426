package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Starts each test with one store that leads the only Region, and fails it if a store has failed.
abstract class StoreClusterFixture {
  @TempDir Path root;
  StoreCluster cluster;

  @BeforeEach
  void startFirstStore() throws IOException {
    startOn(new StoreCluster(root));
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.failures()).isEmpty();
  }

  void startOn(StoreCluster created) throws IOException {
    cluster = created;
    cluster.start(1);
    until(() -> cluster.leaderStore().isPresent());
  }

  int leader() {
    until(() -> cluster.leaderStore().isPresent());
    return cluster.leaderStore().orElseThrow();
  }

  /// Puts at the current leader, retrying until the write is applied.
  void put(String key, String value) {
    until(() -> cluster.put(leader(), key, value) instanceof WriteOutcome.Applied);
  }

  /// Whether that store serves the read and returns this value.
  boolean holds(int number, String key, String value, boolean anyReplica) {
    try {
      return cluster.get(number, key, anyReplica).equals(Optional.of(value));
    } catch (ReadRejectedException _) {
      return false;
    }
  }
}
