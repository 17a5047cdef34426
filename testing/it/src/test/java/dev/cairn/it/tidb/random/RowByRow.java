package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import dev.cairn.it.tidb.sql.StatementRunner;
import java.util.ArrayList;
import java.util.StringJoiner;

/// Looks closer at a mismatch in which a statement failed. SQL does not say which row's error ends
/// a statement, and that depends on Regions and batches. A reference that fails for one row also
/// says nothing about the others.
///
/// Only a query for which a reference fails, as a whole or on one row, can be explained.
record RowByRow(StatementRunner cairn, StatementRunner reference) {
  /// The comparison's verdict, or `ERROR_OF_ANOTHER_ROW` for a mismatch that the rows explain.
  Verdict verdict(Comparison whole) {
    var verdict = whole.verdict();
    return verdict == Verdict.MISMATCH && explains(whole) ? Verdict.ERROR_OF_ANOTHER_ROW : verdict;
  }

  /// Whether Cairn agrees with a reference on each row alone and on all rows without errors
  /// together, and fails if and only if one of its rows does, with the error of such a row. A
  /// `LIMIT` may end the scan before that row.
  private boolean explains(Comparison whole) {
    if (!whole.cairn().failed() && !whole.references().hasFailure()) {
      return false;
    }
    var query = whole.query();
    // A condition on an index is evaluated before one that needs the table.
    var read =
        query.index().isEmpty() || !whole.references().unistore().failed() ? query.rows() : "TRUE";
    var errors = new ArrayList<Outcome>();
    var withoutErrors = new StringJoiner(", ", "n IN (", ")").add("-1");
    boolean hasFailingRow = false;
    for (var n : reference.run("SELECT n FROM " + query.table().sqlName() + " WHERE " + read)) {
      var row = Comparison.of(query.where("n = " + n, ""), cairn, reference);
      if (row.verdict() == Verdict.MISMATCH) {
        return false;
      }
      if (row.cairn().failed()) {
        errors.add(row.cairn());
      }
      if (row.references().hasFailure()) {
        hasFailingRow = true;
      } else {
        withoutErrors.add(n);
      }
    }
    var rest =
        Comparison.of(
            query.where(
                query.rows() + " AND " + withoutErrors, errors.isEmpty() ? query.index() : ""),
            cairn,
            reference);
    if (rest.verdict() == Verdict.MISMATCH) {
      return false;
    }
    if (whole.cairn().failed()) {
      return errors.contains(whole.cairn());
    }
    boolean equalsRest = whole.cairn().equals(rest.cairn());
    return errors.isEmpty()
        ? hasFailingRow || equalsRest
        : equalsRest && query.shape().contains("ORDER BY id DESC LIMIT");
  }
}
