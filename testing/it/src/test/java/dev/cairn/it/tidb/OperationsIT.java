package dev.cairn.it.tidb;

import static dev.cairn.it.cluster.RealCluster.awaiting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.tidb.sql.SqlSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import kvproto.resource_manager.GetResourceGroupRequest;
import kvproto.resource_manager.ResourceManagerGrpc;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What an administrator does through TiDB, on three PD members.
@Tag("tidb")
final class OperationsIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER = new ClusterExtension(RealCluster.withStores(1).pds(3));

  private static Tidb tidb;
  private SqlSession sql;

  @BeforeAll
  static void start() {
    tidb = Tidb.on(CLUSTER.cluster());
  }

  @AfterAll
  static void stop() {
    if (tidb != null) {
      tidb.close();
    }
  }

  @BeforeEach
  void connect() {
    sql = tidb.connect();
    sql.recreate("shop");
    sql.run("CREATE TABLE item (id INT PRIMARY KEY AUTO_INCREMENT, body MEDIUMTEXT)");
  }

  @AfterEach
  void disconnect() {
    sql.close();
  }

  @Test
  void aResourceGroupIsLimitedAndReportsItsUseAcrossAPdFailover() {
    var cluster = CLUSTER.cluster();
    sql.run(
        "CREATE RESOURCE GROUP small RU_PER_SEC = 200 PRIORITY = LOW QUERY_LIMIT = (EXEC_ELAPSED = '1h' ACTION = COOLDOWN)");
    sql.run("ALTER RESOURCE GROUP `default` BACKGROUND = (TASK_TYPES = 'ddl,stats')");
    writeUntilThrottled();
    awaiting("the use is reported").until(OperationsIT::writtenUnits, units -> units > 0);

    var leader = cluster.pdLeader();
    leader.process().kill();
    awaiting("another PD leader").until(() -> !cluster.pdLeader().equals(leader));
    awaiting("TiDB finds it")
        .until(() -> sql.attempt("SELECT COUNT(*) FROM item"), outcome -> !outcome.failed());
    double before = writtenUnits();
    writeUntilThrottled();
    awaiting("the new leader gets reports")
        .until(OperationsIT::writtenUnits, units -> units > before);
    sql.run("ALTER RESOURCE GROUP small RU_PER_SEC = 300");
    sql.run("ALTER TABLE item ADD INDEX (body(4))");
    sql.run("ADMIN CHECK TABLE item");
    assertThat(
            sql.run(
                "SELECT ru_per_sec, priority FROM information_schema.resource_groups WHERE name = 'small'"))
        .containsExactly("300|LOW");
    cluster.start();
  }

  /// Each row costs more than a second of the quota.
  private void writeUntilThrottled() {
    var query =
        "SELECT COALESCE(SUM(avg_queued_rc_time * exec_count), 0) / 1e9 FROM information_schema.statements_summary_history WHERE resource_group = 'small'";
    double before = Double.parseDouble(sql.run(query).getFirst());
    awaiting("writes wait for tokens")
        .until(() -> {
          sql.run(
              "INSERT /*+ RESOURCE_GROUP(small) */ INTO item (body) VALUES (REPEAT('x', 300000))");
          return Double.parseDouble(sql.run(query).getFirst()) > before + 5;
        });
  }

  private static double writtenUnits() {
    var cluster = CLUSTER.cluster();
    var request =
        GetResourceGroupRequest.newBuilder()
            .setResourceGroupName("small")
            .setWithRuStats(true)
            .build();
    return RealCluster.retrying(
        "the group",
        () ->
            ResourceManagerGrpc.newBlockingStub(cluster.channels().to(cluster.pdLeader().address()))
                .getResourceGroup(request)
                .getGroup()
                .getRUStats()
                .getWRU());
  }

  @Test
  void theClusterTablesHaveRowsOfEveryServer() {
    var times = "BETWEEN '2020-01-01 00:00:00' AND '2100-01-01 00:00:00'";
    for (var rows :
        List.of(
            "cluster_load WHERE name = 'load1'",
            "cluster_hardware WHERE name = 'cpu-logical-cores' AND value > 0",
            "cluster_systeminfo WHERE name = 'vm.swappiness'",
            "cluster_log WHERE level = 'info' AND message REGEXP 'PD started|store is serving' AND time "
                + times)) {
      assertThat(
              sql.run(
                  "SELECT type, COUNT(DISTINCT instance) FROM information_schema."
                      + rows
                      + " AND type IN ('pd', 'tikv') GROUP BY type"))
          .as(rows)
          .containsExactlyInAnyOrder("pd|3", "tikv|1");
      assertThat(sql.run("SHOW WARNINGS")).as(rows).isEmpty();
    }
    var history =
        "SELECT update_time, peer_id, type, table_id, index_id FROM information_schema.tidb_hot_regions_history WHERE db_name = 'SHOP' AND update_time "
            + times;
    var hot =
        awaiting("a hot Region in the history")
            .until(
                () -> {
                  sql.run("INSERT INTO item (body) VALUES (REPEAT('x', 100000))");
                  return sql.run(history);
                },
                rows -> !rows.isEmpty());
    assertThat(sql.run("SHOW WARNINGS")).isEmpty();
    assertThat(hot).doesNotHaveDuplicates();
  }

  @Test
  void calibrationAndPdsLogLevelWork() {
    assertThat(Long.parseLong(sql.run("CALIBRATE RESOURCE").getFirst())).isPositive();
    for (var level : List.of("warn", "info")) {
      sql.run("SET CONFIG pd `log.level` = '" + level + "'");
      assertThat(sql.run("SHOW WARNINGS")).isEmpty();
      assertThat(
              Command.cairn(List.of("ctl", "log", "--pd", CLUSTER.cluster().pdLeader().address()))
                  .checkedOutput())
          .contains(level);
    }
  }

  @Test
  void setConfigTakesEffectOrWarns() {
    sql.run("SET CONFIG tikv `storage.block-cache.capacity` = '32MiB'");
    assertThat(sql.run("SHOW WARNINGS")).isEmpty();
    assertThat(sql.run("SHOW CONFIG WHERE type = 'tikv' AND name = 'storage.block-cache.capacity'"))
        .isNotEmpty()
        .allMatch(row -> row.contains("32MiB"));
    for (var change :
        List.of("tikv `gc.batch-keys` = 1", "pd `schedule.max-pending-peer-count` = 8")) {
      sql.run("SET CONFIG " + change);
      assertThat(sql.run("SHOW WARNINGS")).isNotEmpty().allMatch(row -> row.contains("no effect"));
    }
  }

  @Test
  void aPlacementPolicyThatFitsNoStoreIsRefused() {
    sql.run("CREATE PLACEMENT POLICY east PRIMARY_REGION = 'east' REGIONS = 'east'");
    assertThat(sql.attempt("ALTER TABLE item PLACEMENT POLICY = east").message())
        .contains("can not match any store");
  }

  @Test
  void aSqlBackupIsRestoredWithItsRowsAndIndexes() {
    var target = "'local://" + CLUSTER.cluster().home().resolve("sql-backup") + "'";
    sql.run("ALTER TABLE item ADD INDEX (body(4))");
    sql.run("INSERT INTO item (body) VALUES ('short'), (REPEAT('long', 1000)), ('deleted')");
    sql.run("DELETE FROM item WHERE body = 'deleted'");
    var query = "SELECT id, MD5(body) FROM shop.item ORDER BY id";
    var rows = sql.run(query);

    sql.run("BACKUP DATABASE shop TO " + target);
    sql.run("DROP TABLE item");
    sql.run("RESTORE DATABASE shop FROM " + target);

    sql.run("ADMIN CHECK TABLE shop.item");
    assertThat(sql.run(query)).hasSize(2).isEqualTo(rows);
  }

  /// A store is not told of a KILL, so its work must come in pages that TiDB stops asking for.
  @Test
  void aLongAggregationRunsInPagesAndCanBeKilled() {
    sql.run("INSERT INTO item (body) VALUES ('x')");
    for (int i = 0; i < 14; i++) {
      sql.run("INSERT INTO item (body) SELECT body FROM item");
    }
    var slow =
        "SELECT COUNT(*) FROM shop.item WHERE CONCAT(SPACE(1500 + id % 2), body) LIKE CONCAT('%', SPACE(750), 'y')";
    try (var victim = tidb.connect()) {
      var id = victim.run("SELECT CONNECTION_ID()").getFirst();
      var running = CompletableFuture.supplyAsync(() -> victim.attempt(slow));
      awaiting("the query runs")
          .until(() ->
              !sql.run(
                          "SELECT 1 FROM information_schema.processlist WHERE time >= 2 AND info IS NOT NULL AND id = "
                              + id)
                      .isEmpty()
                  || running.isDone());
      sql.run("KILL QUERY " + id);
      assertThat(running.join().message()).containsPattern("interrupted|context canceled");
    }
    var plan = sql.run("EXPLAIN ANALYZE " + slow + " AND id < 4000").toString();
    assertThat(plan)
        .as("one Region's work comes in several requests")
        .containsPattern("cop_task: \\{num: ([2-9]|\\d\\d)");
  }
}
