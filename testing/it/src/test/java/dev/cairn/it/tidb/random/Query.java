package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import dev.cairn.it.tidb.sql.StatementRunner;

/// A generated statement, whose result does not depend on the plan or on the order of evaluation.
///
/// @param settings the assignments of a `SET` statement
/// @param shape the statement, with `$e` for the term, `$t` for the table and `$rows` for `rows`
/// @param index the index to read, or empty for the table
/// @param rows a condition on `id`
public record Query(
    String settings, String shape, Term term, Table table, String index, String rows) {
  /// Shows the term's value in every row. TiDB pushes few projections down, but most aggregates.
  static final String VALUES =
      "SELECT /*+ AGG_TO_COP() HASH_AGG() */ n, CAST(MAX($e) AS BINARY) FROM $t WHERE $rows GROUP BY n";

  /// Shows for which rows the term is true.
  static final String FILTER = "SELECT id FROM $t WHERE $rows AND $e";

  /// The statement for the store to evaluate.
  public String sql() {
    return fill(table.sqlName() + " USE INDEX (" + index + ")", rows);
  }

  /// The statement for TiDB to evaluate itself: it pushes nothing through a `LIMIT`.
  String sqlWithoutPushdown() {
    return fill(
        "(SELECT * FROM " + table.sqlName() + " USE INDEX () WHERE " + rows + " LIMIT 1000) t",
        "TRUE");
  }

  private String fill(String source, String condition) {
    return shape.replace("$t", source).replace("$rows", condition).replace("$e", term.sql());
  }

  /// Runs the statement with its settings, and leaves the data unchanged.
  public Outcome run(StatementRunner session) {
    return run(session, sql());
  }

  Outcome run(StatementRunner session, String sql) {
    session.run("SET " + settings);
    if (shape.startsWith("SELECT")) {
      var outcome = session.attempt(sql);
      return shape.contains("ORDER BY") ? outcome : outcome.sorted();
    }
    session.run("BEGIN OPTIMISTIC");
    var outcome = session.attempt(sql);
    session.run("ROLLBACK");
    return outcome;
  }

  Query with(String otherShape, Term otherTerm) {
    return new Query(settings, otherShape, otherTerm, table, index, rows);
  }

  /// The statement without `ALLOW_INVALID_DATES`, which TiDB does not send to a store.
  Query inTheModeOfAStore() {
    return new Query(settings.replace("ALLOW_INVALID_DATES,", ""), shape, term, table, index, rows);
  }

  /// The statement with the default page size. Unistore skips a top-N that is larger than a page.
  Query withDefaultPages() {
    return new Query(settings + ", tidb_min_paging_size = 128", shape, term, table, index, rows);
  }

  Query where(String condition, String otherIndex) {
    return new Query(settings, shape, term, table, otherIndex, condition);
  }

  Query onRows(int first, int last) {
    // By `id`, TiDB would read a single row with a point get.
    return new Query(settings, shape, term, table, index, "n BETWEEN " + first + " AND " + last);
  }
}
