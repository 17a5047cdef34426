package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import dev.cairn.it.tidb.sql.SqlSession;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One query's outcomes on Cairn, on unistore, and with TiDB evaluating it without pushdown.
///
/// @param groupKeysLost whether TiDB's own evaluation warned that it could not encode a group key
/// @param tidbInStoreMode TiDB's own evaluation in the SQL mode that a store assumes. Evaluated
///   only if Cairn agrees with neither reference; otherwise the same as `tidb`.
record Comparison(
    Query query,
    Outcome cairn,
    Outcome unistore,
    Outcome tidb,
    Outcome tidbInStoreMode,
    boolean groupKeysLost) {
  private static final boolean IS_QUICK = Boolean.getBoolean("it.tidb.quick");

  /// TiDB's row code reports this overflow too, but its vectorized code returns the argument.
  private static final Pattern OVERFLOWING_COTANGENT =
      Pattern.compile("cot\\([+-]?(0\\.0{308}|Inf|NaN)");

  enum Verdict {
    /// All three agree.
    SAME,
    /// Unistore differs from TiDB's own evaluation, and Cairn agrees with the latter.
    UNISTORE_DIFFERS,
    /// The stores agree with each other but not with TiDB's own evaluation, as they must when the
    /// plan that TiDB sends does not say what the query says.
    BOTH_STORES_DIFFER,
    /// Unistore differs from both, and Cairn agrees with TiDB's own evaluation once the SQL mode
    /// that TiDB does not send is turned off.
    MODE_NOT_SENT,
    /// TiDB reports a bug of its own with either plan, or fails to size a `BIT` result, so there is
    /// nothing to compare with.
    REFERENCE_BUG,
    /// A statement failed, and the difference is only in which row's error ended it; see
    /// [RowByRow].
    ERROR_OF_ANOTHER_ROW,
    /// Cairn agrees with neither.
    MISMATCH
  }

  static Comparison of(Query query, SqlSession cairn, SqlSession reference) {
    var unistore = query.withDefaultPages().run(reference);
    var outcome = query.run(cairn);
    if (IS_QUICK && outcome.matches(unistore)) {
      return new Comparison(query, outcome, unistore, unistore, unistore, false);
    }
    var tidb = query.run(reference, query.sqlWithoutPushdown());
    boolean groupKeysLost =
        query.shape().endsWith("GROUP BY $e")
            && !tidb.failed()
            && !unistore.matches(tidb)
            && reference.run("SHOW WARNINGS").toString().contains("Data truncated for column '%s'");

    var tidbInStoreMode =
        outcome.matches(unistore) || outcome.matches(tidb)
            ? tidb
            : query.inTheModeOfAStore().run(reference, query.sqlWithoutPushdown());
    return new Comparison(query, outcome, unistore, tidb, tidbInStoreMode, groupKeysLost);
  }

  boolean hasFailure() {
    return cairn.failed() || unistore.failed() || tidb.failed();
  }

  Verdict verdict() {
    if (cairn.matches(unistore)) {
      return cairn.matches(tidb) ? Verdict.SAME : Verdict.BOTH_STORES_DIFFER;
    }
    if (cairn.matches(tidb)) {
      return Verdict.UNISTORE_DIFFERS;
    }
    if (cairn.matches(tidbInStoreMode)) {
      return Verdict.MODE_NOT_SENT;
    }
    return (isBugReport(unistore) && isBugReport(tidb))
            || onlyTidbFailsToSizeBits()
            || groupKeysLost
            || OVERFLOWING_COTANGENT.matcher(cairn.message()).find()
        ? Verdict.REFERENCE_BUG
        : Verdict.MISMATCH;
  }

  /// TiDB panics on some `CASE` expressions of `BIT` columns, and unistore's `MAX` of them is
  /// empty.
  private boolean onlyTidbFailsToSizeBits() {
    return tidb.message().equals("Invalid byteSize") && !cairn.failed() && !unistore.failed();
  }

  /// A request to report a bug, an unhandled error of Go's library, or a message without its
  /// values.
  private static boolean isBugReport(Outcome outcome) {
    return outcome.failed()
        && Stream.of("please contact the TiDB team", "strconv.Atoi", "column '%s' at row %d")
            .anyMatch(outcome.message()::contains);
  }

  String describe() {
    return "  SET %s;\n  %s;\n    Cairn:    %s\n    unistore: %s\n    TiDB:     %s\n"
        .formatted(
            query.settings(),
            query.sql(),
            cairn.describeAgainst(cairn.matches(tidb) ? unistore : tidb),
            unistore.describeAgainst(unistore.matches(cairn) ? tidb : cairn),
            tidb.describeAgainst(tidb.matches(cairn) ? unistore : cairn));
  }
}
