package dev.cairn.it.tidb.sql;

import java.util.List;

/// What a statement returned: its rows as text, or an error.
///
/// @param errorCode 0 for success
public record Outcome(List<String> rows, int errorCode, String message) {
  private static final int UNKNOWN_ERROR = 1105;
  private static final int FIRST_STORAGE_ERROR = 9000;
  private static final String REGEXP_ERROR = "' from regexp";

  /// The same outcome with its rows sorted, for a query whose order is not defined.
  public Outcome sorted() {
    return new Outcome(rows.stream().sorted().toList(), errorCode, message);
  }

  public boolean failed() {
    return errorCode != 0;
  }

  /// Whether the error has a code of its own, and is about the statement. A store's internal errors
  /// and refusals have the code 1105, and an unreachable store gives one from 9000 up.
  public boolean isSqlError() {
    return failed() && errorCode != UNKNOWN_ERROR && errorCode < FIRST_STORAGE_ERROR;
  }

  /// Whether both have the same rows or the same error. The code 1105 says nothing about the cause,
  /// and unistore uses it for every error, so then the texts must be equal.
  public boolean matches(Outcome other) {
    if (errorCode == UNKNOWN_ERROR || other.errorCode == UNKNOWN_ERROR) {
      return failed() && other.failed() && (standsFor(other) || other.standsFor(this));
    }
    return errorCode == other.errorCode && rows.equals(other.rows);
  }

  /// The errors of regular expressions share one code, and TiDB wraps their arguments' errors in
  /// it.
  private boolean standsFor(Outcome other) {
    return message.equals(other.message)
        || (message.endsWith(REGEXP_ERROR)
            && (other.message.endsWith(REGEXP_ERROR)
                || (!other.message.isEmpty() && message.contains(other.message))
                || (other.isSqlError() && message.contains(":" + other.errorCode + "]"))));
  }

  /// The error, or the first rows that the other outcome lacks.
  public String describeAgainst(Outcome other) {
    if (failed()) {
      return "error " + errorCode + ": " + message;
    }
    var own = rows.stream().filter(row -> !other.rows.contains(row)).toList();
    var shown = own.isEmpty() ? rows : own;
    return rows.size()
        + (own.isEmpty() ? " rows: " : " rows, only here: ")
        + shown.stream().limit(4).toList();
  }
}
