package dev.cairn.it.tidb.random;

import java.util.List;
import java.util.stream.Stream;

/// A generated SQL expression.
///
/// @param label the family and template of a function, or `column` or `constant`
record Term(String sql, String label, List<Term> arguments) {
  static Term column(String name) {
    return new Term(name, "column", List.of());
  }

  static Term constant(String sql) {
    return new Term(sql, "constant", List.of());
  }

  /// The names of the columns that it reads.
  Stream<String> columns() {
    return label.equals("column")
        ? Stream.of(sql)
        : arguments.stream().flatMap(Term::columns).distinct();
  }
}
