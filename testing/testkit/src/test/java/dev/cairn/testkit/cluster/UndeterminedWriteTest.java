package dev.cairn.testkit.cluster;

import static dev.cairn.testkit.cluster.ClusterSetup.growToThree;
import static dev.cairn.testkit.cluster.ClusterSetup.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.engine.replicated.WriteOutcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests a leader that abandons a write that followers may still commit. The write's memory locks
/// are released with it, so that peer must not serve reads that depend on them.
final class UndeterminedWriteTest extends StoreClusterFixture {
  private int leader;

  @BeforeEach
  void startCluster() throws IOException {
    growToThree(cluster);
    until(() ->
        cluster.put(cluster.leaderStore().orElseThrow(), "k", "v") instanceof WriteOutcome.Applied);
    leader = cluster.leaderStore().orElseThrow();
  }

  private static WriteCommand put() {
    return new WriteCommand.Mutate(
        List.of(new Mutation.Put(ColumnFamily.DEFAULT, "k".getBytes(UTF_8), "w".getBytes(UTF_8))));
  }

  private static boolean isServable(@Nullable ReadOutcome read) {
    return read instanceof ReadOutcome.Granted(var view) && view.confirm() == null;
  }

  @Test
  void aWritePastItsDeadlineIsRefusedInsteadOfBecomingUndetermined() {
    var stages = new TimeDetails(SystemEnv.create().clock());
    stages.setTimeout(Duration.ZERO);
    stages.during(() ->
        assertThat(cluster.write(leader, put()))
            .isEqualTo(new WriteOutcome.Refused(RegionError.ServerBusy.DEADLINE_EXCEEDED)));
    assertThat(ClusterSetup.served(() -> cluster.get(leader, "k", false))).contains("v");
  }

  /// Found by `cairn sim --seed 74005568 --seconds 30 --workload txn`: a status check found no
  /// trace of a transaction that was being committed.
  @Test
  void aStoppingStoreRejectsReadsAfterAnUndeterminedWrite() {
    var isProposed = new AtomicBoolean();
    var store = cluster.store(leader);
    var context = cluster.context(leader, false);
    var outcome = new AtomicReference<@Nullable WriteOutcome>();
    var read = new AtomicReference<@Nullable ReadOutcome>();
    cluster.isolate(leader);
    store.write(
        context,
        put(),
        new WriteListener() {
          @Override
          public void proposed() {
            isProposed.set(true);
          }

          @Override
          public void accept(WriteOutcome result) {
            outcome.set(result);
            store.read(context, read::set);
          }
        });
    until(isProposed::get);
    cluster.stop(leader);
    assertThat(outcome.get())
        .isInstanceOfSatisfying(
            WriteOutcome.Refused.class,
            refused -> assertThat(refused.error()).isInstanceOf(RegionError.Undetermined.class));
    assertThat(isServable(read.get())).isFalse();
  }

  @Test
  void anIsolatedLeaderInvalidatesReadsInProgress() {
    var store = cluster.store(leader);
    var context = cluster.context(leader, false);
    var outcome = new AtomicReference<@Nullable WriteOutcome>();
    var read = new AtomicReference<@Nullable ReadOutcome>();
    store.read(context, read::set);
    until(() -> isServable(read.get()));
    cluster.isolate(leader);
    store.write(context, put(), outcome::set);
    until(() -> outcome.get() != null);
    assertThat(outcome.get())
        .isInstanceOfSatisfying(
            WriteOutcome.Refused.class,
            refused -> assertThat(refused.error()).isInstanceOf(RegionError.Undetermined.class));
    assertThat(isServable(read.get())).isFalse();
  }
}
