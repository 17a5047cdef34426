package dev.cairn.it.tidb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.it.cluster.RealCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs sysbench's OLTP workloads on three stores, and adds an index while one of them writes.
@Tag("tidb")
final class SysbenchIT {
  private static final int ROWS = 20_000;

  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  private static Tidb tidb;

  @BeforeAll
  static void load() {
    tidb = Tidb.on(CLUSTER.cluster());
    try (var session = tidb.connect()) {
      session.recreate("sbtest");
      try (var preparing = sysbench("oltp_common", "prepare")) {
        preparing.awaitSuccess(RealCluster.DEADLINE);
      }
      session.run("SPLIT TABLE sbtest1 BETWEEN (0) AND (" + ROWS + ") REGIONS 4");
      assertThat(session.run("SELECT COUNT(*) FROM sbtest1")).containsExactly("" + ROWS);
    }
  }

  @AfterAll
  static void stop() {
    if (tidb != null) {
      tidb.close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "oltp_point_select",
        "oltp_read_only",
        "oltp_read_write",
        "oltp_write_only",
        "oltp_update_index",
        "oltp_update_non_index",
        "oltp_insert",
        "oltp_delete",
        "select_random_points",
        "select_random_ranges"
      })
  void aWorkloadRunsAndLeavesTheTableConsistent(String workload) {
    try (var running = sysbench(workload, "--time=5", "run");
        var session = tidb.connect()) {
      assertThat(running.awaitSuccess(RealCluster.DEADLINE))
          .containsPattern("transactions: +[1-9]")
          .doesNotContain("FATAL");
      session.run("ADMIN CHECK TABLE sbtest.sbtest1");
    }
  }

  @Test
  void anIndexAddedUnderLoadMatchesItsTable() {
    try (var session = tidb.connect()) {
      session.run("USE sbtest");
      // TiDB may ask a transaction that overlaps a schema change to retry, with 8028.
      try (var writing =
          sysbench(
              "oltp_write_only",
              "--time=0",
              "--report-interval=1",
              "--mysql-ignore-errors=1213,1205,8028",
              "run")) {
        RealCluster.awaiting("sysbench writes").until(() -> writing.output().contains("tps:"));
        var before = session.run("SELECT SUM(CRC32(c)) FROM sbtest1");
        session.run("ALTER TABLE sbtest1 ADD INDEX added (c, k)");
        assertThat(session.run("SELECT SUM(CRC32(c)) FROM sbtest1"))
            .as("rows changed meanwhile")
            .isNotEqualTo(before);
        assertThat(writing.hasExited()).as(writing.output()).isFalse();
      }
      // The fast check compares checksums, the other one every row.
      for (var fast : List.of("ON", "OFF")) {
        session.run("SET tidb_enable_fast_table_check = " + fast);
        session.run("ADMIN CHECK TABLE sbtest1");
      }
      var digest = "SELECT COUNT(*), SUM(CRC32(CONCAT(id, c, k))) FROM sbtest1 USE INDEX ";
      assertThat(session.run(digest + "(added)")).isEqualTo(session.run(digest + "()"));
    }
  }

  @Test
  void importIntoIngestsFilesOnEveryStore() {
    try (var session = tidb.connect()) {
      session.run("USE sbtest");
      session.run("CREATE TABLE imported LIKE sbtest1");
      var before = ingestedBytes();

      session.run("IMPORT INTO imported FROM SELECT * FROM sbtest1");

      session.run("ADMIN CHECK TABLE imported");
      var digest = "SELECT COUNT(*), SUM(CRC32(CONCAT(id, c, k, pad))) FROM ";
      assertThat(session.run(digest + "imported")).isEqualTo(session.run(digest + "sbtest1"));
      RealCluster.awaiting("all stores have ingested")
          .until(() -> Collections.disjoint(before, ingestedBytes()));
    }
  }

  private static List<String> ingestedBytes() {
    return CLUSTER.cluster().stores().stream()
        .map(store -> store.name() + " " + store.metric("cairn_ingested_bytes_total"))
        .toList();
  }

  private static ExternalProgram sysbench(String... arguments) {
    var line = new ArrayList<>(List.of(Tidb.tool("sysbench"), "--db-driver=mysql", "--threads=4"));
    line.addAll(
        List.of("--mysql-host=127.0.0.1", "--mysql-port=" + tidb.port(), "--mysql-user=root"));
    line.addAll(List.of("--tables=1", "--table-size=" + ROWS, "--rand-type=uniform"));
    line.addAll(List.of(arguments));
    return ExternalProgram.start(line.toArray(String[]::new));
  }
}
