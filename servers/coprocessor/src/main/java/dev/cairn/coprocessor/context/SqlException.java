package dev.cairn.coprocessor.context;

/// An error or warning that TiDB reports to its client, with a MySQL error code.
public final class SqlException extends RuntimeException {
  private static final int VALUE_CHARACTERS_MAX = 128;

  private final int code;

  public SqlException(int code, String message) {
    // A statement may raise one per row, and the stack says nothing about the cause.
    super(message, null, false, false);
    this.code = code;
  }

  /// A value of `type`, such as `BIGINT`, is out of range in `expression`.
  public static SqlException outOfRange(String type, String expression) {
    return new SqlException(1690, type + " value is out of range in '" + expression + "'");
  }

  /// Only a part of `value` is a valid `type`.
  public static SqlException truncated(String type, String value) {
    int characters = Math.min(value.codePointCount(0, value.length()), VALUE_CHARACTERS_MAX);
    var shown = value.substring(0, value.offsetByCodePoints(0, characters));
    return new SqlException(1292, "Truncated incorrect " + type + " value: '" + shown + "'");
  }

  /// Digits were lost. TiDB reports this error with its placeholders unfilled.
  @SuppressWarnings("OrphanedFormatString")
  public static SqlException dataTruncated() {
    return new SqlException(1265, "Data truncated for column '%s' at row %d");
  }

  public static SqlException divisionByZero() {
    return new SqlException(1365, "Division by 0");
  }

  public int code() {
    return code;
  }
}
