package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The known bugs of TiDB that leave a query without a result to compare with.
enum ReferenceBug {
  /// TiDB reports a bug of its own, with and without pushdown.
  INTERNAL_ERROR,
  /// TiDB panics on some `CASE` expressions of `BIT` columns, and unistore's `MAX` of them is
  /// empty.
  BIT_SIZE,
  /// TiDB merges groups whose keys it cannot encode.
  GROUP_KEYS_LOST,
  /// TiDB's row code reports an overflow of `COT`, but its vectorized code returns the argument.
  COTANGENT_OVERFLOW;

  private static final Pattern OVERFLOWING_COTANGENT =
      Pattern.compile("cot\\([+-]?(0\\.0{308}|Inf|NaN)");

  boolean isShownBy(References references) {
    return switch (this) {
      case INTERNAL_ERROR -> isBugReport(references.unistore()) && isBugReport(references.tidb());
      case BIT_SIZE ->
          references.tidb().message().equals("Invalid byteSize") && !references.unistore().failed();
      case GROUP_KEYS_LOST -> references.groupKeysLost();
      case COTANGENT_OVERFLOW ->
          OVERFLOWING_COTANGENT.matcher(references.tidbUnvectorized().message()).find();
    };
  }

  /// Whether a correct store can have this outcome in spite of the bug. No bug allows an internal
  /// error of the store.
  boolean allows(Outcome outcome, References references) {
    return switch (this) {
      case INTERNAL_ERROR -> !outcome.failed() || outcome.isSqlError();
      case BIT_SIZE, GROUP_KEYS_LOST -> !outcome.failed();
      case COTANGENT_OVERFLOW -> outcome.matches(references.tidbUnvectorized());
    };
  }

  /// A request to report a bug, an unhandled error of Go's library, or a message without its
  /// values.
  private static boolean isBugReport(Outcome outcome) {
    return outcome.failed()
        && Stream.of("please contact the TiDB team", "strconv.Atoi", "column '%s' at row %d")
            .anyMatch(outcome.message()::contains);
  }
}
