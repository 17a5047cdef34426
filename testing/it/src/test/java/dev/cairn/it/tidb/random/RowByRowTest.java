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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Plants wrong outcomes for a table of four rows, of which the last two fail.
final class RowByRowTest {
  private static final String WHOLE = "whole";
  private static final Pattern SELECTED = Pattern.compile("n = (\\d)|n IN \\(-1, ([\\d, ]+)\\)");

  private final Server reference = new Server();
  private final Server cairn = new Server();
  private String shape = Query.FILTER;

  /// Answers by the rows that a statement selects: one, a list, or the whole table.
  private static final class Server implements StatementRunner {
    final Map<String, Outcome> outcomes =
        new HashMap<>(
            Map.of(
                "0",
                rows("0"),
                "1",
                rows("1"),
                "2",
                OVERFLOW,
                "3",
                DIVISION_BY_ZERO,
                "0, 1",
                rows("0", "1"),
                WHOLE,
                OVERFLOW));

    void removeFailingRows() {
      outcomes.putAll(Map.of("2", rows(), "3", rows(), "0, 1, 2, 3", rows("0", "1")));
    }

    @Override
    public Outcome attempt(String sql) {
      if (sql.startsWith("SET")) {
        return rows();
      }
      if (sql.startsWith("SELECT n FROM")) {
        return rows("0", "1", "2", "3");
      }
      var selected = SELECTED.matcher(sql);
      if (!selected.find()) {
        return outcomes.get(WHOLE);
      }
      return outcomes.get(selected.group(selected.group(1) == null ? 2 : 1));
    }
  }

  private Verdict verdictOn(Outcome whole) {
    cairn.outcomes.put(WHOLE, whole);
    var query = new Query("sql_mode = ''", shape, Term.column("a"), Table.INT_KEY, "", "id >= 0");
    return new RowByRow(cairn, reference).verdict(Comparison.of(query, cairn, reference));
  }

  @Test
  void theErrorOfAnyFailingRowIsAccepted() {
    assertThat(verdictOn(OVERFLOW)).isEqualTo(Verdict.SAME);
    assertThat(verdictOn(DIVISION_BY_ZERO)).isEqualTo(Verdict.ERROR_OF_ANOTHER_ROW);
  }

  @Test
  void anErrorOfNoRowIsAMismatch() {
    assertThat(List.of(error(1292, "Incorrect datetime value"), CAIRN_BUG))
        .extracting(this::verdictOn)
        .containsOnly(Verdict.MISMATCH);
  }

  @Test
  void aWrongValueInOneRowIsAMismatch() {
    cairn.outcomes.put("1", rows());
    assertThat(verdictOn(DIVISION_BY_ZERO)).isEqualTo(Verdict.MISMATCH);
  }

  @Test
  void aWrongResultForTheRowsWithoutErrorsIsAMismatch() {
    cairn.outcomes.put("0, 1", rows("0"));
    assertThat(verdictOn(DIVISION_BY_ZERO)).isEqualTo(Verdict.MISMATCH);
  }

  @Test
  void anInternalErrorInAnExemptRowIsAMismatch() {
    reference.outcomes.put("3", TIDB_BUG);
    cairn.outcomes.put("3", CAIRN_BUG);
    assertThat(verdictOn(CAIRN_BUG)).isEqualTo(Verdict.MISMATCH);
  }

  @Test
  void onlyALimitMayEndTheScanBeforeAFailingRow() {
    assertThat(verdictOn(rows("0", "1"))).isEqualTo(Verdict.MISMATCH);
    shape = "SELECT id FROM $t WHERE $rows AND $e ORDER BY id DESC LIMIT 2";
    assertThat(verdictOn(rows("0", "1"))).isEqualTo(Verdict.ERROR_OF_ANOTHER_ROW);
    assertThat(verdictOn(rows("0"))).isEqualTo(Verdict.MISMATCH);
  }

  @Test
  void cairnsOwnFailureDoesNotMakeAQueryExempt() {
    reference.removeFailingRows();
    reference.outcomes.put(WHOLE, rows("0", "1"));
    assertThat(verdictOn(OVERFLOW)).isEqualTo(Verdict.MISMATCH);
    cairn.removeFailingRows();
    assertThat(verdictOn(OVERFLOW)).isEqualTo(Verdict.MISMATCH);
  }

  @Test
  void ifTheReferenceFailsOnNoRowAloneTheWholeResultIsStillChecked() {
    reference.removeFailingRows();
    cairn.removeFailingRows();
    assertThat(verdictOn(rows("0", "1"))).isEqualTo(Verdict.ERROR_OF_ANOTHER_ROW);
    assertThat(verdictOn(rows("0"))).isEqualTo(Verdict.MISMATCH);
  }
}
