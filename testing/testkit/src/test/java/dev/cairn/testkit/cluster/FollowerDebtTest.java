package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.flow.FollowerFlowControl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FollowerDebtTest {
  private static final FlowLimits NEVER_IN_DEBT = new FlowLimits(100, 200, 1L << 40, 1L << 40);
  private static final FlowLimits ALWAYS_IN_DEBT = new FlowLimits(0, 1, 1L << 40, 1L << 40);
  private static final int LARGE_BYTES = 256 << 10;
  private static final int OVERSIZED_BYTES = 9 << 20;

  @Test
  void theLeaderDelaysAndRejectsWritesForTheDebtOfBothFollowers(@TempDir Path root)
      throws IOException {
    try (var cluster = new StoreCluster(root)) {
      cluster.start(1, NEVER_IN_DEBT);
      until(() -> cluster.leaderStore().isPresent());
      ClusterSetup.growToThree(cluster);
      for (int follower : List.of(2, 3)) {
        cluster.stop(follower);
        cluster.start(follower, ALWAYS_IN_DEBT);
      }
      var outcomes = ConcurrentHashMap.<WriteOutcome>newKeySet();
      until(() -> {
        keepLeaderOnFirstStore(cluster);
        cluster.store(1).write(cluster.context(1, false), put(LARGE_BYTES), outcomes::add);
        return outcomes.contains(new WriteOutcome.Refused(FollowerFlowControl.TOO_FAST));
      });
      until(() -> {
        keepLeaderOnFirstStore(cluster);
        return cluster.put(1, "k", "v") instanceof WriteOutcome.Applied;
      });
      assertOversizedWritesAreNotPaced(cluster);
      assertThat(cluster.failures()).isEmpty();
    }
  }

  /// They would use up the rate of the valid ones.
  private static void assertOversizedWritesAreNotPaced(StoreCluster cluster) {
    for (int i = 0; i < 10; i++) {
      var outcome = new AtomicReference<WriteOutcome>();
      cluster.store(1).write(cluster.context(1, false), put(OVERSIZED_BYTES), outcome::set);
      assertThat(outcome.get())
          .isInstanceOf(WriteOutcome.Refused.class)
          .isNotEqualTo(new WriteOutcome.Refused(FollowerFlowControl.TOO_FAST));
    }
  }

  private static WriteCommand put(int bytes) {
    return new WriteCommand.Mutate(
        List.of(new Mutation.Put(ColumnFamily.DEFAULT, new byte[1], new byte[bytes])));
  }

  private static void keepLeaderOnFirstStore(StoreCluster cluster) {
    if (cluster.store(1).leaderCount() == 0) {
      cluster.requestLeaderTransfer(1);
    }
  }
}
