package dev.cairn.it.tidb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.DiskFaults;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.tidb.sql.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs go-tpc's TPC-C through a store kill and a disk hang, then its consistency check.
@Tag("tidb")
final class GoTpccIT {
  private static final String WAREHOUSES =
      "--warehouses=" + Integer.getInteger("it.tidb.warehouses", 1);
  private static final Duration PHASE_TIMEOUT = Duration.ofMinutes(20);
  private static final int ORDERS_PER_PHASE = 100;

  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(3).diskFaults());

  @Test
  void tablesStayConsistentThroughAStoreKillAndADiskHang() throws IOException {
    var cluster = CLUSTER.cluster();
    try (var tidb = Tidb.on(cluster);
        var session = tidb.connect()) {
      try (var preparing =
          tidb.goTpc("tpcc", "tpcc", "prepare", WAREHOUSES, "--threads=2", "--no-check")) {
        preparing.awaitSuccess(PHASE_TIMEOUT);
      }
      try (var running =
          tidb.goTpc("tpcc", "tpcc", "run", WAREHOUSES, "--threads=4", "--ignore-error")) {
        awaitNewOrders(session);

        var killed = busiestStore();
        killed.process().kill();
        awaitNewOrders(session);
        cluster.start();

        var hung = busiestStore();
        Files.writeString(DiskFaults.flag(hung), "all");
        DiskFaults.awaitDiskCheck(hung, 503);
        awaitNewOrders(session);
        Files.delete(DiskFaults.flag(hung));
        DiskFaults.awaitDiskCheck(hung, 200);

        awaitNewOrders(session);
        assertThat(running.hasExited()).as(running.output()).isFalse();
      }
      assertThat(check(tidb))
          .contains("begin to check warehouse 1", "Finished")
          .doesNotContain("failed");
      session.run("ADMIN CHECK TABLE tpcc.orders");
      session.run("ADMIN CHECK TABLE tpcc.customer");

      session.run("UPDATE tpcc.warehouse SET w_ytd = w_ytd + 1");
      assertThat(check(tidb)).as("the check of a wrong balance").contains("failed");
    }
  }

  /// go-tpc reports a failed check only in its output.
  private static String check(Tidb tidb) {
    try (var checking = tidb.goTpc("tpcc", "tpcc", "check", WAREHOUSES)) {
      return checking.awaitSuccess(PHASE_TIMEOUT);
    }
  }

  private static Member busiestStore() {
    return CLUSTER.cluster().stores().stream()
        .max(Comparator.comparingInt(Member::leaders))
        .orElseThrow();
  }

  private static void awaitNewOrders(SqlSession session) {
    long before =
        RealCluster.awaiting("the districts are readable")
            .until(() -> orders(session), count -> count > 0);
    RealCluster.awaiting("new orders").until(() -> orders(session) >= before + ORDERS_PER_PHASE);
  }

  /// The number of orders, or 0 while a fault makes the query fail.
  private static long orders(SqlSession session) {
    var outcome = session.attempt("SELECT SUM(d_next_o_id) FROM tpcc.district");
    return outcome.failed() ? 0 : Long.parseLong(outcome.rows().getFirst());
  }
}
