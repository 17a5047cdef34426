package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.SqlSession;
import java.util.List;
import java.util.stream.Collectors;

/// Reduces a difference to the smallest subexpression and to one row that still show it.
record Reducer(SqlSession cairn, SqlSession reference) {
  Comparison smallestTerm(Comparison found) {
    var query = found.query();
    for (var argument : query.term().arguments()) {
      if (argument.columns().findAny().isEmpty()) {
        continue;
      }
      for (var shape : List.of(Query.VALUES, query.shape())) {
        var smaller = Comparison.of(query.with(shape, argument), cairn, reference);
        if (smaller.verdict() == found.verdict()) {
          return smallestTerm(smaller);
        }
      }
    }
    var plain = Comparison.of(query.with(Query.VALUES, query.term()), cairn, reference);
    return plain.verdict() == found.verdict() ? plain : found;
  }

  /// Describes the difference on the first row that shows it alone, with that row's values.
  String describeOnOneRow(Comparison found) {
    var query = found.query();
    for (int id = 0; id < Table.ROWS; id++) {
      var single = Comparison.of(query.onRow(id), cairn, reference);
      if (single.verdict() == found.verdict()) {
        var columns = query.term().columns().toList();
        var select =
            columns.stream()
                .map(c -> "CAST(" + c + " AS BINARY)")
                .collect(Collectors.joining(", "));
        var values =
            reference.run(
                "SELECT " + select + " FROM " + query.table().sqlName() + " WHERE n = " + id);
        return single.describe() + "    where " + columns + " = " + values + "\n";
      }
    }
    return found.describe();
  }
}
