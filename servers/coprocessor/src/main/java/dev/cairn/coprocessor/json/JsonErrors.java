package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.context.SqlException;

/// The errors of JSON values and paths, with TiDB's codes and messages.
public final class JsonErrors {
  private static final int REASON_CHARACTERS_MAX = 192;

  private JsonErrors() {}

  public static SqlException invalidText(String reason) {
    var shown = reason.substring(0, Math.min(reason.length(), REASON_CHARACTERS_MAX));
    return new SqlException(3140, "Invalid JSON text: " + shown);
  }

  /// TiDB gives this reason for every syntax error.
  public static SqlException invalidSyntax() {
    return invalidText("The document root must not be followed by other values.");
  }

  static SqlException invalidPath(int position) {
    return new SqlException(
        3143,
        "Invalid JSON path expression. The error is around character position " + position + ".");
  }

  static SqlException multipleSelection() {
    return new SqlException(
        3149,
        "In this situation, path expressions may not contain the * and ** tokens or an array"
            + " range.");
  }

  static SqlException rootPath() {
    return new SqlException(3153, "The path expression '$' is not allowed in this context.");
  }

  static SqlException tooDeep() {
    return new SqlException(3157, "The JSON document exceeds the maximum depth.");
  }

  public static SqlException nullKey() {
    return new SqlException(3158, "JSON documents may not contain NULL member names.");
  }

  static SqlException keyTooLong() {
    return new SqlException(
        8129, "TiDB does not yet support JSON objects with the key length >= 65536");
  }

  /// An error for which TiDB has no specific code.
  static SqlException other(String message) {
    return new SqlException(1105, message);
  }
}
