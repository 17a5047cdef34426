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

  /// Describes the difference on as few rows as bisection finds, with the values if it is one.
  String describeOnFewRows(Comparison found) {
    return describe(found, 0, Table.ROWS - 1);
  }

  private String describe(Comparison found, int first, int last) {
    var query = found.query();
    if (first == last) {
      var columns = query.term().columns().toList();
      var select =
          columns.stream().map(c -> "CAST(" + c + " AS BINARY)").collect(Collectors.joining(", "));
      var values =
          reference.run(
              "SELECT " + select + " FROM " + query.table().sqlName() + " WHERE n = " + first);
      return found.describe() + "    where " + columns + " = " + values + "\n";
    }
    int middle = (first + last) / 2;
    var lower = Comparison.of(query.onRows(first, middle), cairn, reference);
    if (lower.verdict() == found.verdict()) {
      return describe(lower, first, middle);
    }
    var upper = Comparison.of(query.onRows(middle + 1, last), cairn, reference);
    return upper.verdict() == found.verdict()
        ? describe(upper, middle + 1, last)
        : found.describe();
  }
}
