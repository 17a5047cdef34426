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

  /// No order at this scale meets this condition of query 18, so it also runs with a lower one.
  private static final String LARGE_ORDERS = "sum(l_quantity) > 314";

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
        var expected = compare(query, cairn, reference, softly);
        if (query.contains(LARGE_ORDERS)) {
          var lower = query.replace(LARGE_ORDERS, "sum(l_quantity) > 250");
          expected = compare(lower, cairn, reference, softly);
        }
        softly.assertThat(expected).as(query).isNotEmpty().doesNotContain("NULL");
      }
      softly.assertAll();
    }
  }

  /// Returns the reference's rows. They are sorted, because some queries leave ties in their order.
  private static List<String> compare(
      String query, SqlSession cairn, SqlSession reference, SoftAssertions softly) {
    var expected = reference.run(query).stream().sorted().toList();
    var actual = cairn.attempt(query).sorted();
    softly.assertThat(actual.failed()).as("%s %s", query, actual.message()).isFalse();
    softly.assertThat(actual.rows()).as(query).isEqualTo(expected);
    return expected;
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
