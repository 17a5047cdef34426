package dev.cairn.it.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Runs TPC-C while stores are killed and restarted in turn, then checks the tables' consistency.
///
/// By default one warehouse runs for 40 seconds, with a kill every ten. `-Dit.tpcc.minutes=10` runs
/// two warehouses for that long, with a kill every minute.
@Tag("soak")
final class TpccIT {
  private static final int MINUTES = Integer.getInteger("it.tpcc.minutes", 0);
  private static final int WAREHOUSES = MINUTES == 0 ? 1 : 2;
  private static final Duration RUN_DURATION =
      MINUTES == 0 ? Duration.ofSeconds(40) : Duration.ofMinutes(MINUTES);
  private static final Duration BETWEEN_KILLS =
      MINUTES == 0 ? Duration.ofSeconds(10) : Duration.ofMinutes(1);

  /// The timeout for loading and checking; generous, for a busy machine.
  private static final Duration PHASE_TIMEOUT = Duration.ofMinutes(15);

  private static final String CHECKS = "checking the consistency of all tables";

  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  @TempDir Path home;

  @Test
  void tablesStayConsistentWhileStoresAreKilled(TestReporter reporter) {
    try (var preparing = bench("--warehouses", "" + WAREHOUSES, "--prepare-only")) {
      preparing.start();
      assertThat(preparing.awaitExit(PHASE_TIMEOUT)).as(preparing.output()).isZero();
      reporter.publishEntry("prepared", preparing.logTail(1));
    }
    try (var working = bench("--no-prepare", "--duration", RUN_DURATION.toSeconds() + "s")) {
      working.start();
      int kills = killInTurnWhile(working);
      assertThat(working.awaitExit(PHASE_TIMEOUT)).as(working.output()).isZero();
      assertThat(kills).isPositive();
      reporter.publishEntry("after " + kills + " kills", working.logTail(30));
    }
  }

  private CairnProcess bench(String... arguments) {
    var all = new ArrayList<>(List.of("bench", "tpcc", "--timeout", "30"));
    all.addAll(List.of("--pd", CLUSTER.cluster().pd().address()));
    all.addAll(List.of(arguments));
    return new CairnProcess("tpcc", home.resolve(arguments[0] + ".log"), List.of("-Xmx512m"), all);
  }

  /// Stops killing when the consistency check starts, which tests the data, not its availability.
  private static int killInTurnWhile(CairnProcess working) {
    var cluster = CLUSTER.cluster();
    int kills = 0;
    RealCluster.awaiting("transactions")
        .until(() -> working.output().contains("transactions/s") || !working.isAlive());
    while (true) {
      long next = System.nanoTime() + BETWEEN_KILLS.toNanos();
      await()
          .atMost(BETWEEN_KILLS.multipliedBy(2))
          .until(() -> isDone(working) || System.nanoTime() - next >= 0);
      if (isDone(working)) {
        return kills;
      }
      var victim = cluster.stores().get(kills % cluster.stores().size());
      victim.process().kill();
      victim.process().start();
      kills++;
      cluster.awaitServing(victim, RealCluster.DEADLINE);
    }
  }

  private static boolean isDone(CairnProcess working) {
    return !working.isAlive() || working.output().contains(CHECKS);
  }
}
