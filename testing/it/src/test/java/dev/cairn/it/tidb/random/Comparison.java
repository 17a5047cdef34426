package dev.cairn.it.tidb.random;

import dev.cairn.it.tidb.sql.Outcome;
import dev.cairn.it.tidb.sql.StatementRunner;
import java.util.stream.Stream;

/// One query's outcome on Cairn, and its outcomes on the reference.
record Comparison(Query query, Outcome cairn, References references) {
  static final boolean IS_QUICK = Boolean.getBoolean("it.tidb.quick");

  static Comparison of(Query query, StatementRunner cairn, StatementRunner reference) {
    var unistore = query.withDefaultPages().run(reference);
    var outcome = query.run(cairn);
    return new Comparison(
        query,
        outcome,
        IS_QUICK && outcome.matches(unistore)
            ? References.agreeingOn(unistore)
            : References.of(query, unistore, reference));
  }

  /// The verdict on the statement as a whole. [RowByRow] may still explain a mismatch.
  Verdict verdict() {
    if (cairn.matches(references.unistore())) {
      return cairn.matches(references.tidb()) ? Verdict.SAME : Verdict.BOTH_STORES_DIFFER;
    }
    if (cairn.matches(references.tidb())) {
      return Verdict.UNISTORE_DIFFERS;
    }
    if (cairn.matches(references.tidbInStoreMode())) {
      return Verdict.MODE_NOT_SENT;
    }
    return Stream.of(ReferenceBug.values())
            .filter(bug -> bug.isShownBy(references))
            .anyMatch(bug -> bug.allows(cairn, references))
        ? Verdict.REFERENCE_BUG
        : Verdict.MISMATCH;
  }

  String describe() {
    var unistore = references.unistore();
    var tidb = references.tidb();
    return "  SET %s;\n  %s;\n    Cairn:    %s\n    unistore: %s\n    TiDB:     %s\n"
        .formatted(
            query.settings(),
            query.sql(),
            cairn.describeAgainst(cairn.matches(tidb) ? unistore : tidb),
            unistore.describeAgainst(unistore.matches(cairn) ? tidb : cairn),
            tidb.describeAgainst(tidb.matches(cairn) ? unistore : cairn));
  }
}
