package dev.cairn.it.tidb.sql;

import java.util.List;

/// Runs SQL statements in one session.
public interface StatementRunner {
  /// Runs a statement that may fail. Columns are joined by `|`; a write returns its row count.
  Outcome attempt(String sql);

  /// Runs a statement that must succeed, and returns its rows.
  default List<String> run(String sql) {
    var outcome = attempt(sql);
    if (outcome.failed()) {
      throw new AssertionError(
          "error " + outcome.errorCode() + ": " + outcome.message() + "\nin: " + sql);
    }
    return outcome.rows();
  }
}
