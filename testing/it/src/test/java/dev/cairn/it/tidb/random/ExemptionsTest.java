package dev.cairn.it.tidb.random;

import static dev.cairn.it.tidb.random.Verdict.BOTH_STORES_DIFFER;
import static dev.cairn.it.tidb.random.Verdict.REFERENCE_BUG;
import static dev.cairn.it.tidb.random.Verdict.SAME;
import static dev.cairn.it.tidb.random.Verdict.UNISTORE_DIFFERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExemptionsTest {
  private static final Query QUERY =
      new Query("sql_mode = ''", Query.FILTER, Term.constant("'ç\n'"), Table.INT_KEY, "", "TRUE");

  @TempDir Path directory;

  private static Exemptions run(Verdict... verdicts) {
    var exemptions = new Exemptions();
    for (var verdict : verdicts) {
      exemptions.add(QUERY, verdict);
    }
    return exemptions;
  }

  private static void add(Exemptions exemptions, Verdict verdict, int count) {
    for (int i = 0; i < count; i++) {
      exemptions.add(QUERY, verdict);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "UNISTORE_DIFFERS, 20000, 400",
    "BOTH_STORES_DIFFER, 20000, 200",
    "ERROR_OF_ANOTHER_ROW, 20000, 100",
    "MODE_NOT_SENT, 20000, 20",
    "REFERENCE_BUG, 20000, 20",
    "REFERENCE_BUG, 100, 20",
    "REFERENCE_BUG, 40000, 40"
  })
  void oneExemptionMoreThanTheCapFails(Verdict verdict, int queries, int cap) {
    var exemptions = new Exemptions();
    add(exemptions, SAME, queries - cap);
    add(exemptions, verdict, cap);
    exemptions.assertWithinCaps();
    add(exemptions, verdict, 1);
    assertThatThrownBy(exemptions::assertWithinCaps).hasMessageContaining(verdict.name());
  }

  @Test
  void aMissingListFailsEvenWithoutExemptionsAndSaysHowToRecordIt() {
    var list = directory.resolve("list.txt");
    assertThatThrownBy(() -> run(SAME).assertListedIn(list))
        .hasMessageContainingAll("is missing", "-Dit.tidb.record-exemptions=true");
    assertThat(list).doesNotExist();
  }

  @Test
  void aNewAStaleAndAChangedEntryFail() throws IOException {
    var list = directory.resolve("list.txt");
    run(SAME, UNISTORE_DIFFERS).record(list);
    run(SAME, UNISTORE_DIFFERS).assertListedIn(list);

    assertThatThrownBy(() -> run(REFERENCE_BUG, UNISTORE_DIFFERS).assertListedIn(list))
        .hasMessageContaining("new: 1 REFERENCE_BUG SET sql_mode = ''; SELECT id")
        .hasMessageNotContaining("stale:");
    assertThatThrownBy(() -> run(SAME, SAME).assertListedIn(list))
        .hasMessageContaining("stale: 2 UNISTORE_DIFFERS")
        .hasMessageNotContaining("new:");
    assertThatThrownBy(() -> run(SAME, BOTH_STORES_DIFFER).assertListedIn(list))
        .hasMessageContainingAll("new: 2 BOTH_STORES_DIFFER", "stale: 2 UNISTORE_DIFFERS");
  }
}
