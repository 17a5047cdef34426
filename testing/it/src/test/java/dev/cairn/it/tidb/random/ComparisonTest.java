package dev.cairn.it.tidb.random;

import static dev.cairn.it.tidb.random.Outcomes.CAIRN_BUG;
import static dev.cairn.it.tidb.random.Outcomes.DIVISION_BY_ZERO;
import static dev.cairn.it.tidb.random.Outcomes.OVERFLOW;
import static dev.cairn.it.tidb.random.Outcomes.TIDB_BUG;
import static dev.cairn.it.tidb.random.Outcomes.error;
import static dev.cairn.it.tidb.random.Outcomes.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.tidb.sql.Outcome;
import dev.cairn.it.tidb.sql.StatementRunner;
import org.junit.jupiter.api.Test;

/// Plants right and wrong outcomes of Cairn, against a scripted reference.
final class ComparisonTest {
  private static final String GROUPS = "SELECT COUNT(*) FROM $t WHERE $rows GROUP BY $e";
  private static final Outcome COT_OF_NAN =
      error(1690, "DOUBLE value is out of range in 'cot(NaN)'");

  private final Reference reference = new Reference();
  private Query query = query(Query.FILTER, "a");

  /// Returns the rows 1 and 2 in every way of evaluation, unless a test changes one.
  private static final class Reference implements StatementRunner {
    Outcome unistore = rows("1", "2");
    Outcome tidb = unistore;
    Outcome inStoreMode = unistore;
    Outcome unvectorized = unistore;
    Outcome warnings = rows();
    boolean isVectorized = true;
    private boolean allowsInvalidDates;

    @Override
    public Outcome attempt(String sql) {
      if (sql.startsWith("SET tidb_enable_vectorized_expression")) {
        isVectorized = sql.endsWith("ON");
        return rows();
      }
      if (sql.startsWith("SET")) {
        allowsInvalidDates = sql.contains("ALLOW_INVALID_DATES");
        return rows();
      }
      if (sql.equals("SHOW WARNINGS")) {
        return warnings;
      }
      if (!sql.contains("LIMIT 1000")) {
        return unistore;
      }
      if (!isVectorized) {
        return unvectorized;
      }
      return allowsInvalidDates ? tidb : inStoreMode;
    }
  }

  private static Query query(String shape, String term) {
    var settings = "sql_mode = 'ALLOW_INVALID_DATES,NO_UNSIGNED_SUBTRACTION'";
    return new Query(settings, shape, Term.column(term), Table.INT_KEY, "", "id >= 0");
  }

  private Verdict verdictOn(Outcome cairn) {
    return Comparison.of(query, sql -> sql.startsWith("SET") ? rows() : cairn, reference).verdict();
  }

  private void assertMismatches(Outcome... planted) {
    assertThat(planted).extracting(this::verdictOn).containsOnly(Verdict.MISMATCH);
  }

  @Test
  void referencesThatAgreeAcceptOnlyTheirRows() {
    assertThat(verdictOn(rows("2", "1"))).isEqualTo(Verdict.SAME);
    assertMismatches(rows(), rows("1"), rows("1", "3"), rows("1", "2", "2"), OVERFLOW, CAIRN_BUG);
  }

  @Test
  void theOrderMattersIfTheQueryAsksForOne() {
    query = query("SELECT id FROM $t WHERE $rows ORDER BY $e", "a");
    assertThat(verdictOn(rows("1", "2"))).isEqualTo(Verdict.SAME);
    assertMismatches(rows("2", "1"));
  }

  @Test
  void referencesThatFailAcceptOnlyTheirError() {
    reference.unistore = error(1105, OVERFLOW.message());
    reference.tidb = OVERFLOW;
    assertThat(verdictOn(OVERFLOW)).isEqualTo(Verdict.SAME);
    assertMismatches(rows(), DIVISION_BY_ZERO, CAIRN_BUG);
  }

  @Test
  void referencesThatDifferAcceptEitherOutcomeButNoThird() {
    reference.unistore = rows("1");
    assertThat(verdictOn(rows("1", "2"))).isEqualTo(Verdict.UNISTORE_DIFFERS);
    assertThat(verdictOn(rows("1"))).isEqualTo(Verdict.BOTH_STORES_DIFFER);
    assertMismatches(rows("2"), OVERFLOW, CAIRN_BUG);
  }

  @Test
  void theModeOfAStoreCountsOnlyIfTheReferencesDiffer() {
    reference.inStoreMode = rows("3");
    assertMismatches(rows("3"));
    reference.unistore = rows("1");
    assertThat(verdictOn(rows("3"))).isEqualTo(Verdict.MODE_NOT_SENT);
    assertMismatches(rows("4"));
  }

  @Test
  void anOverflowOfCotThatOnlyCairnReportsIsAMismatch() {
    query = query(Query.FILTER, "COT(a)");
    assertMismatches(COT_OF_NAN);
  }

  @Test
  void anOverflowOfCotInTidbsRowCodeAllowsOnlyThatError() {
    query = query(Query.FILTER, "COT(a)");
    reference.unvectorized = COT_OF_NAN;
    assertThat(verdictOn(COT_OF_NAN)).isEqualTo(Verdict.REFERENCE_BUG);
    assertThat(reference.isVectorized).as("the setting is restored").isTrue();
    assertMismatches(rows("1"), DIVISION_BY_ZERO, CAIRN_BUG);
  }

  @Test
  void anotherErrorOfTidbsRowCodeAllowsNothing() {
    query = query(Query.FILTER, "COT(a)");
    reference.unvectorized = OVERFLOW;
    assertMismatches(OVERFLOW, COT_OF_NAN);
  }

  @Test
  void lostGroupKeysAllowOtherRowsButNoError() {
    query = query(GROUPS, "a");
    reference.warnings = rows("Warning|1265|Data truncated for column '%s' at row %d");
    assertMismatches(rows("3"));
    reference.unistore = rows("1");
    assertThat(verdictOn(rows("3"))).isEqualTo(Verdict.REFERENCE_BUG);
    assertMismatches(CAIRN_BUG, OVERFLOW);
    reference.warnings = rows();
    assertMismatches(rows("3"));
  }

  @Test
  void anInternalErrorOfBothReferencesAllowsNoInternalErrorOfCairn() {
    reference.unistore = TIDB_BUG;
    assertMismatches(rows("3"));
    reference.tidb = TIDB_BUG;
    assertThat(verdictOn(rows("3"))).isEqualTo(Verdict.REFERENCE_BUG);
    assertThat(verdictOn(OVERFLOW)).isEqualTo(Verdict.REFERENCE_BUG);
    assertMismatches(CAIRN_BUG, error(9005, "Region is unavailable"));
  }

  @Test
  void aBitResultThatTidbCannotSizeAllowsRowsIfUnistoreHasSome() {
    reference.tidb = error(1105, "Invalid byteSize");
    assertThat(verdictOn(rows("3"))).isEqualTo(Verdict.REFERENCE_BUG);
    assertMismatches(CAIRN_BUG, OVERFLOW);
    reference.unistore = OVERFLOW;
    assertMismatches(rows("3"));
  }
}
