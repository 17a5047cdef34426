package dev.cairn.it.tidb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.tidb.sql.SqlSession;
import java.io.IOException;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Compares go-tpc's 22 TPC-H queries at scale 0.1 between three stores and the reference.
@Tag("tidb")
final class GoTpchIT {
  private static final int QUERIES = 22;

  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  @Test
  void allQueriesReturnWhatTheReferenceReturns() throws IOException {
    var cluster = CLUSTER.cluster();
    try (var tidb = Tidb.on(cluster);
        var unistore = Tidb.reference(cluster);
        var cairn = tidb.connect();
        var reference = unistore.connect()) {
      var data = new TpchData(unistore, cluster.home().resolve("csv"));
      var queries = queries(unistore, reference);
      assertThat(queries).hasSize(QUERIES);

      copySchema(reference, cairn);
      for (var table : TpchData.TABLES.keySet()) {
        data.load(table, List.of(cairn, reference));
        cairn.run("ANALYZE TABLE " + table + " ALL COLUMNS");
        reference.run("ANALYZE TABLE " + table + " ALL COLUMNS");
      }
      assertThat(cairn.run("SELECT COUNT(*) FROM orders")).containsExactly("150000");

      var softly = new SoftAssertions();
      for (var query : queries) {
        // Sorted, because some queries leave ties in their order.
        var expected = reference.run(query).stream().sorted().toList();
        var actual = cairn.attempt(query).sorted();
        softly.assertThat(expected).as(query).isNotEmpty().doesNotContain("NULL");
        softly.assertThat(actual.rows()).as("%s %s", query, actual.message()).isEqualTo(expected);
      }
      softly.assertAll();
    }
  }

  /// go-tpc prints neither queries nor results, so it runs once on the empty tables, and the
  /// queries are taken from TiDB's statement summary.
  private static List<String> queries(Tidb tidb, SqlSession session) {
    try (var running = tidb.goTpc(TpchData.DATABASE, "tpch", "run", "--count=" + QUERIES)) {
      assertThat(running.awaitSuccess(RealCluster.DEADLINE)).doesNotContain("failed");
    }
    return session.run(
        "SELECT DISTINCT query_sample_text FROM information_schema.statements_summary_history"
            + " WHERE schema_name = 'tpch' AND query_sample_text LIKE '%PLACEHOLDER%'");
  }

  private static void copySchema(SqlSession from, SqlSession to) {
    from.run("USE " + TpchData.DATABASE);
    to.recreate(TpchData.DATABASE);
    for (var table : TpchData.TABLES.keySet()) {
      to.run(from.run("SHOW CREATE TABLE " + table).getFirst().split("\\|", -1)[1]);
    }
    to.run(from.run("SHOW CREATE VIEW revenue0").getFirst().split("\\|", -1)[1]);
  }
}
