package dev.cairn.coprocessor.function.regexp;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;

/// TiDB's errors for regular expressions.
final class RegexpErrors {
  private static final int REASON_CHARACTERS_MAX = 64;

  private RegexpErrors() {}

  static SqlException of(String reason) {
    var shown = new StringBuilder();
    reason.codePoints().limit(REASON_CHARACTERS_MAX).forEach(shown::appendCodePoint);
    return new SqlException(1139, "Got error '" + shown + "' from regexp");
  }

  /// @param part the part of the pattern that is wrong
  static SqlException syntax(String problem, String part) {
    return of("error parsing regexp: " + problem + ": `" + part + "`");
  }

  static RequestException tooComplex(String limit) {
    return RequestException.limitExceeded("a regular expression is too complex: " + limit);
  }
}
