package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import java.util.List;

/// Outcomes for the tests of the verdicts.
final class Outcomes {
  static final Outcome OVERFLOW = error(1690, "BIGINT value is out of range in '(a + 1)'");
  static final Outcome DIVISION_BY_ZERO = error(1365, "Division by 0");
  static final Outcome CAIRN_BUG =
      error(1105, "other error: internal error in Cairn's coprocessor: NullPointerException");
  static final Outcome TIDB_BUG = error(1105, "unexpected type, please contact the TiDB team");

  private Outcomes() {}

  static Outcome rows(String... rows) {
    return new Outcome(List.of(rows), 0, "");
  }

  static Outcome error(int code, String message) {
    return new Outcome(List.of(), code, message);
  }
}
