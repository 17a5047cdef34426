package dev.cairn.it.tidb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.tidb.sql.SqlSession;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores a TiDB cluster to a time after changes that only the log backup has.
@Tag("tidb")
final class PointInTimeRestoreIT {
  @TempDir private Path backups;
  private String restoredTs;
  private long droppedTable;

  @Test
  void theRestoredClusterIsTheOneThatWasBackedUp() {
    try (var source = startCluster()) {
      try (var tidb = Tidb.on(source);
          var sql = tidb.connect()) {
        fill(source, sql);
      }
    }
    try (var target = startCluster()) {
      assertThat(cairn(target, "restore point --full %1$s/full --log %1$s/log --to " + restoredTs))
          .contains("Restored resource groups")
          .doesNotContain("warning");
      try (var tidb = Tidb.on(target);
          var sql = tidb.connect();
          var app = new SqlSession(tidb.port(), "app")) {
        assertHasNoHistory(sql);
        app.run("INSERT INTO shop.item VALUES (3, 'Cy')");
        assertThat(
                app.run(
                    "SELECT CURRENT_RESOURCE_GROUP(), GROUP_CONCAT(id ORDER BY id) FROM shop.item WHERE name <> 'bob'"))
            .containsExactly("app|1,3");
        assertThat(
                sql.run(
                    "SELECT name, ru_per_sec FROM information_schema.resource_groups WHERE name <> 'default'"))
            .containsExactly("app|5000");
        sql.run("ALTER RESOURCE GROUP app RU_PER_SEC = 6000");
        assertThat(sql.run("SELECT id, attributes FROM information_schema.attributes"))
            .containsExactly("schema/shop/item|\"merge_option=deny\"");
        assertThat(cairn(target, "ctl rule show")).contains("TiDB_DDL_", "east");
        assertThat(droppedRow(sql)).doesNotContain("writes");
      }
    }
  }

  private static RealCluster startCluster() {
    return RealCluster.withStores(1).storeFlags("--labels", "region=east").start();
  }

  private void fill(RealCluster source, SqlSession sql) {
    sql.recreate("shop");
    sql.run("CREATE TABLE item (id INT PRIMARY KEY, name VARCHAR(9)) COLLATE utf8mb4_0900_ai_ci");
    sql.run("CREATE TABLE old (id INT PRIMARY KEY)");
    sql.run("INSERT INTO old VALUES (1)");
    sql.run("CREATE RESOURCE GROUP gone RU_PER_SEC = 10");
    droppedTable =
        Long.parseLong(
            sql.run("SELECT tidb_table_id FROM information_schema.tables WHERE table_name = 'old'")
                .getFirst());
    cairn(source, "log start --storage %s/log");
    cairn(source, "backup full --storage %s/full");

    sql.run("INSERT INTO item VALUES (1, 'Ann'), (2, 'Bob')");
    sql.run("DROP RESOURCE GROUP gone");
    sql.run("CREATE RESOURCE GROUP app RU_PER_SEC = 5000");
    sql.run("CREATE USER app RESOURCE GROUP app");
    sql.run("GRANT SELECT, INSERT ON shop.* TO app");
    sql.run("CREATE PLACEMENT POLICY east PRIMARY_REGION = 'east' REGIONS = 'east'");
    sql.run("ALTER TABLE item PLACEMENT POLICY = east");
    sql.run("ALTER TABLE item ATTRIBUTES 'merge_option=deny'");
    sql.run("DROP TABLE old");
    assertThat(droppedRow(sql)).contains("writes");
    destroyDroppedTable(source);
    // TiDB's GC writes this row in its first round, and refuses a flashback without it.
    sql.run(
        "REPLACE INTO mysql.tidb VALUES ('tikv_gc_safe_point', '20200101-00:00:00.000 +0000', '')");
    sql.run("BEGIN");
    restoredTs = sql.run("SELECT @@tidb_current_ts").getFirst();
    sql.run("COMMIT");
    cairn(source, "log flush --timeout 5m");

    sql.run("DELETE FROM item");
    sql.run("CREATE RESOURCE GROUP late RU_PER_SEC = 10");
    cairn(source, "log flush --timeout 5m");
  }

  /// Sends what TiDB's GC sends, which it does after ten minutes at the earliest.
  private void destroyDroppedTable(RealCluster source) {
    var request =
        UnsafeDestroyRangeRequest.newBuilder()
            .setStartKey(ByteString.fromHex(tablePrefix(droppedTable)))
            .setEndKey(ByteString.fromHex(tablePrefix(droppedTable + 1)));
    assertThat(
            TikvGrpc.newBlockingStub(source.channels().to(source.stores().getFirst().address()))
                .unsafeDestroyRange(request.build())
                .getError())
        .isEmpty();
  }

  private void assertHasNoHistory(SqlSession sql) {
    for (var statement :
        List.of(
            "SELECT * FROM shop.item AS OF TIMESTAMP TIDB_PARSE_TSO(%s)",
            "SET tidb_snapshot = '%s'", "FLASHBACK CLUSTER TO TSO %s")) {
      assertThat(sql.attempt(statement.formatted(restoredTs)).message())
          .as(statement)
          .containsPattern("too old|GC life time is shorter|older than GC safe point");
    }
  }

  private String droppedRow(SqlSession sql) {
    return sql.run("SELECT TIDB_MVCC_INFO('" + tablePrefix(droppedTable) + "5f728000000000000001')")
        .getFirst();
  }

  private static String tablePrefix(long table) {
    return "74" + HexFormat.of().toHexDigits(table ^ Long.MIN_VALUE);
  }

  private String cairn(RealCluster cluster, String line) {
    return cluster.cairn(line.formatted(backups).split(" ")).checkedOutput();
  }
}
