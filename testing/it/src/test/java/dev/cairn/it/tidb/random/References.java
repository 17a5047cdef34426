package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import dev.cairn.it.tidb.sql.StatementRunner;
import java.util.stream.Stream;

/// What the reference server says about one query. It alone decides which outcomes are accepted.
///
/// @param unistore the outcome with pushdown
/// @param tidb TiDB's own evaluation, without pushdown
/// @param tidbInStoreMode the same in the SQL mode that a store assumes, if the first two differ;
///   otherwise `tidb`
/// @param tidbUnvectorized the same by TiDB's row code, if the query calls `COT`; otherwise `tidb`
/// @param groupKeysLost whether the first two differ, and TiDB warned that it truncated a group key
record References(
    Outcome unistore,
    Outcome tidb,
    Outcome tidbInStoreMode,
    Outcome tidbUnvectorized,
    boolean groupKeysLost) {

  /// Adds TiDB's own evaluations to unistore's outcome.
  static References of(Query query, Outcome unistore, StatementRunner reference) {
    var sql = query.sqlWithoutPushdown();
    var tidb = query.run(reference, sql);
    boolean differ = !unistore.matches(tidb);
    boolean groupKeysLost =
        differ
            && query.shape().endsWith("GROUP BY $e")
            && !tidb.failed()
            && reference.run("SHOW WARNINGS").toString().contains("Data truncated for column '%s'");
    var inStoreMode = query.inTheModeOfAStore();
    return new References(
        unistore,
        tidb,
        differ && !inStoreMode.equals(query) ? inStoreMode.run(reference, sql) : tidb,
        sql.contains("COT(") ? runUnvectorized(query, reference) : tidb,
        groupKeysLost);
  }

  /// References that accept only this outcome.
  static References agreeingOn(Outcome outcome) {
    return new References(outcome, outcome, outcome, outcome, false);
  }

  private static Outcome runUnvectorized(Query query, StatementRunner reference) {
    reference.run("SET tidb_enable_vectorized_expression = OFF");
    var outcome = query.run(reference, query.sqlWithoutPushdown());
    reference.run("SET tidb_enable_vectorized_expression = ON");
    return outcome;
  }

  boolean hasFailure() {
    return Stream.of(unistore, tidb, tidbInStoreMode, tidbUnvectorized).anyMatch(Outcome::failed);
  }
}
