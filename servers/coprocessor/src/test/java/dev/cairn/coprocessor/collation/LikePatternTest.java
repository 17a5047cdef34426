package dev.cairn.coprocessor.collation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.TestContexts;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LikePatternTest {
  private static final EvalContext CONTEXT = TestContexts.select();

  private static boolean like(String text, String pattern, Collation collation) {
    return new LikePattern(pattern.getBytes(UTF_8), '\\', collation)
        .matches(text.getBytes(UTF_8), CONTEXT);
  }

  private static List<String> words(String alphabet, int lengthMax) {
    var words = new ArrayList<>(List.of(""));
    for (int i = 0; words.get(i).length() < lengthMax; i++) {
      for (int letter = 0; letter < alphabet.length(); letter++) {
        words.add(words.get(i) + alphabet.charAt(letter));
      }
    }
    return words;
  }

  @Test
  void everyShortPatternAgreesWithItsRegularExpression() {
    for (var pattern : words("aé%_", 4)) {
      var regex = Pattern.compile(pattern.replace("%", ".*").replace('_', '.'));
      for (var text : words("aé", 5)) {
        assertThat(like(text, pattern, Collation.PADDED_BIN))
            .as("'%s' LIKE '%s'", text, pattern)
            .isEqualTo(regex.matcher(text).matches());
      }
    }
  }

  @Test
  void theCollationDecidesWhatACharacterIs() {
    assertThat(like("é", "_", Collation.BINARY)).isFalse();
    assertThat(like("é", "__", Collation.BINARY)).isTrue();
    assertThat(like("Été", "e%E", Collation.GENERAL_CI)).isTrue();
    assertThat(like("Été", "é%", Collation.PADDED_BIN)).isFalse();
  }

  @Test
  void trailingSpacesCount() {
    assertThat(like("a ", "a", Collation.PADDED_BIN)).isFalse();
    assertThat(like("a", "a ", Collation.GENERAL_CI)).isFalse();
  }

  @Test
  void theEscapeCharacterMakesTheNextOneLiteralAndIsLiteralAtTheEnd() {
    assertThat(like("5%", "5\\%", Collation.PADDED_BIN)).isTrue();
    assertThat(like("50", "5\\%", Collation.PADDED_BIN)).isFalse();
    assertThat(like("a\\", "a\\", Collation.PADDED_BIN)).isTrue();
    assertThat(like("a\\", "\\a\\\\", Collation.PADDED_BIN)).isTrue();
  }

  @Test
  void manyWildcardsDoNotMakeAMatchExponential() {
    assertThat(like("a".repeat(5000), "%a".repeat(200) + "b", Collation.GENERAL_CI)).isFalse();
  }
}
