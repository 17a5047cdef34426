package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import dev.cairn.it.tidb.sql.SqlSession;
import java.util.ArrayList;
import java.util.StringJoiner;

/// Looks closer at a mismatch in which a statement failed. SQL does not say which row's error ends
/// a statement, and that depends on Regions and batches. A reference that fails for one row also
/// says nothing about the others.
record RowByRow(SqlSession cairn, SqlSession reference) {
  /// Whether Cairn agrees with a reference on each row alone and on all rows without errors
  /// together, and fails if and only if one of its rows does, with the error of such a row. A
  /// `LIMIT` may end the scan before that row.
  boolean explains(Comparison whole) {
    if (!whole.hasFailure()) {
      return false;
    }
    var query = whole.query();
    // A condition on an index is evaluated before one that needs the table.
    var read = query.index().isEmpty() || !whole.unistore().failed() ? query.rows() : "TRUE";
    var errors = new ArrayList<Outcome>();
    var withoutErrors = new StringJoiner(", ", "n IN (", ")").add("-1");
    for (var n : reference.run("SELECT n FROM " + query.table().sqlName() + " WHERE " + read)) {
      var row = Comparison.of(query.where("n = " + n, ""), cairn, reference);
      if (row.verdict() == Comparison.Verdict.MISMATCH) {
        return false;
      }
      if (row.cairn().failed()) {
        errors.add(row.cairn());
      }
      if (!row.hasFailure()) {
        withoutErrors.add(n);
      }
    }
    var rest =
        Comparison.of(
            query.where(
                query.rows() + " AND " + withoutErrors, errors.isEmpty() ? query.index() : ""),
            cairn,
            reference);
    boolean endsAtLimit =
        query.shape().contains("ORDER BY id DESC LIMIT") && whole.cairn().equals(rest.cairn());
    return (whole.cairn().failed()
            ? errors.contains(whole.cairn())
            : errors.isEmpty() || endsAtLimit)
        && rest.verdict() != Comparison.Verdict.MISMATCH;
  }
}
