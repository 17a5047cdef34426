package dev.cairn.it.tidb.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutcomeTest {
  private static void assertMatch(Outcome first, Outcome second, boolean expected) {
    assertThat(first.matches(second)).as("%s and %s", first, second).isEqualTo(expected);
    assertThat(second.matches(first)).as("%s and %s", second, first).isEqualTo(expected);
  }

  @Test
  void rowsMatchOnlyTheSameRowsInTheSameOrder() {
    var rows = new Outcome(List.of("1", "2"), 0, "");
    assertMatch(rows, new Outcome(List.of("1", "2"), 0, ""), true);
    assertMatch(rows, new Outcome(List.of("2", "1"), 0, ""), false);
    assertMatch(rows, new Outcome(List.of("1"), 0, ""), false);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          0 | "" | 1690 | overflow | false
          0 | "" | 1105 | "" | false
          1690 | overflow of a | 1690 | overflow of b | true
          1690 | overflow | 1365 | overflow | false
          1690 | overflow | 1105 | overflow | true
          1690 | overflow | 1105 | internal error | false
          1105 | expected integer | 1105 | internal error | false
          1105 | Got error 'a' from regexp | 1139 | Got error 'b' from regexp | true
          1105 | Got error 'overflow' from regexp | 1690 | overflow | true
          1105 | Got error '[types:1690]of a' from regexp | 1690 | of b | true
          1105 | Got error '[types:1690]of a' from regexp | 1365 | of b | false
          1139 | Got error '[types:1105]of a' from regexp | 1105 | internal error | false
          1139 | Got error 'a' from regexp | 1105 | "" | false
          """)
  void errorsMatchByCodeOrElseByText(
      int code, String message, int otherCode, String otherMessage, boolean expected) {
    assertMatch(
        new Outcome(List.of(), code, message),
        new Outcome(List.of(), otherCode, otherMessage),
        expected);
  }
}
