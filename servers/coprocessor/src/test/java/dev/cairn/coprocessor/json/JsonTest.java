package dev.cairn.coprocessor.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.time.DateTime;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonTest {
  private static final DateTime NOON = DateTime.of(LocalDateTime.of(2024, 2, 29, 12, 0, 1));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          { "b":1 , "aa":[ ], "b":{} }  | {"aa": [], "b": {}}
          {"a":1e999,"a":null}          | {"a": null}
          [true,false,null,-0,-0.0]     | [true, false, null, 0, -0.0]
          [1.50,1e2,1e14,1e15,12e-16]   | [1.5, 100.0, 100000000000000.0, 1e15, 0.0000000000000012]
          [9e-16,5e-324,1e-999,-15E+99] | [9e-16, 5e-324, 0.0, -1.5e100]
          18446744073709551615          | 18446744073709551615
          18446744073709551616          | 1.8446744073709552e19
          -9223372036854775809          | -9.223372036854776e18
          "\\u00e9\\/\\t\\u0001\\u2028" | "é/\\t\\u0001\\u2028"
          "\\ud83d\\ude00\\ud83d\\u0041"| "😀�A"
          """)
  void textIsNormalized(String text, String printed) {
    assertThat(print(parse(text))).isEqualTo(printed);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "[1,]",
        "{\"a\"}",
        "{\"a\":1,}",
        "{a:1}",
        "[1}",
        "01",
        "1.",
        "+1",
        "1e",
        "tru",
        "1 2",
        "\"\\x\"",
        "\"\\u12\"",
        "\"\n\"",
        "\"a",
        "1e999"
      })
  void invalidTextIsRefused(String text) {
    assertCode(text, 3140);
  }

  @Test
  void aValueMayBeInsideAHundredContainers() {
    assertThat(print(parse(nested(100, "1")))).isEqualTo(nested(100, "1"));
    assertThat(print(parse(nested(101, "")))).isEqualTo(nested(101, ""));
    assertCode(nested(101, "1"), 3157);
    assertCode(nested(10_000, "1"), 3157);
    assertCode(nested(10_001, "1"), 3140);
  }

  @Test
  void aKeyHasAtMost65535Bytes() {
    var longest = "{\"" + "k".repeat(65_535) + "\": 1}";
    assertThat(print(parse(longest))).isEqualTo(longest);
    assertCode(longest.replaceFirst("k", "kk"), 8129);
  }

  @Test
  void theBinaryFormHasInlineLiteralsAndOffsetsFromTheContainer() {
    assertThat(HexFormat.of().formatHex(parse("{\"a\":\"x\",\"b\":true}")))
        .isEqualTo(
            "01 02000000 22000000 1e0000000100 1f0000000100 0c20000000 0401000000 6162 0178"
                .replace(" ", ""));
  }

  @Test
  void otherSqlTypesPrintAsStrings() {
    assertThat(print(everyType().toDocument()))
        .isEqualTo(
            "[\"2024-02-29\", \"2024-02-29 12:00:01.000000\", \"-00:00:01.500000\","
                + " \"base64:type252:AP8=\", \"\\ufffd\", {\"k\": [1, 2.5, null]}]");
  }

  @Test
  void valuesAreOrderedByKindAndThenByContent() {
    var texts =
        """
        null -9223372036854775808 -1.5 0 9223372036854775807 18446744073709551615 1e20 "" "b" "é"
        {} {"b":1} {"b":2} {"a":0,"b":0} [] [1] [1,1] [2] false true
        """;
    var others =
        Stream.of(
            JsonValues.of(NOON.date()),
            JsonValues.ofTime(-1000, 6),
            JsonValues.ofTime(0, 6),
            JsonValues.of(NOON),
            JsonValues.ofOpaque(TypeCode.BIT, new byte[] {9}),
            JsonValues.ofOpaque(TypeCode.BLOB, new byte[] {1}));
    var ascending =
        Stream.concat(
                Stream.of(texts.strip().split("\\s")).map(JsonTest::parse),
                others.map(JsonValue::toDocument))
            .toList();
    for (int i = 0; i < ascending.size(); i++) {
      for (int j = 0; j < ascending.size(); j++) {
        assertThat(Json.compare(ascending.get(i), ascending.get(j)))
            .as("%s and %s", print(ascending.get(i)), print(ascending.get(j)))
            .isEqualTo(Integer.compare(i, j));
      }
    }
  }

  @Test
  void onlyAnIntegerIsEqualToANearbyDouble() {
    assertThat(Json.compare(parse("1"), parse("1.000000001"))).isZero();
    assertThat(Json.compare(parse("1.0"), parse("1.000000001"))).isNegative();
  }

  @Test
  void anIntegerGroupsWithTheDoubleOfTheSameValue() {
    assertThat(Json.hashKey(parse("{\"a\":[0,-3]}")))
        .isEqualTo(Json.hashKey(parse("{\"a\":[0.0,-3.0]}")));
    assertThat(Json.hashKey(parse("9007199254740993")))
        .isNotEqualTo(Json.hashKey(parse("9007199254740992")));
    assertThat(Json.hashKey(parse("[[1],2]"))).isNotEqualTo(Json.hashKey(parse("[[1,2]]")));
  }

  @Test
  void everyTruncatedValueIsRefused() {
    var document = everyType().toDocument();
    assertThat(Json.encodedLength(Arrays.copyOf(document, 999), 0)).isEqualTo(document.length);
    for (int length = 0; length < document.length; length++) {
      var prefix = Arrays.copyOf(document, length);
      assertThatThrownBy(() -> Json.encodedLength(prefix, 0)).isInstanceOf(RequestException.class);
    }
  }

  @Test
  void aValueWithAnyByteChangedIsRefusedOrUsable() {
    var original = everyType().toDocument();
    int refused = 0;
    for (int i = 0; i < original.length * 256; i++) {
      var changed = original.clone();
      changed[i / 256] = (byte) i;
      int length;
      try {
        length = Json.encodedLength(changed, 0);
      } catch (RequestException _) {
        refused++;
        continue;
      }
      var document = Arrays.copyOf(changed, length);
      assertThat(Json.toText(document)).isNotEmpty();
      assertThat(Json.hashKey(document)).isNotEmpty();
      assertThat(Json.compare(document, document)).isZero();
    }
    assertThat(refused).isPositive();
  }

  @Test
  void aStoredValueWithTooManyLevelsIsRefused() {
    var value = JsonValues.ofNull();
    for (int i = 0; i <= JsonValidator.DEPTH_MAX; i++) {
      value = JsonValues.ofArray(List.of(value));
    }
    var document = value.toDocument();
    assertThatThrownBy(() -> Json.encodedLength(document, 0))
        .hasMessage("JSON value has more than 256 levels");
  }

  private static JsonValue everyType() {
    return JsonValues.ofArray(
        List.of(
            JsonValues.of(NOON.date()),
            JsonValues.of(NOON),
            JsonValues.ofTime(-1_500_000_000L, 1),
            JsonValues.ofOpaque(TypeCode.BLOB, new byte[] {0, -1}),
            JsonValues.ofString(new byte[] {-1}),
            JsonValue.of(parse("{\"k\":[1,2.5,null]}"))));
  }

  private static String nested(int depth, String value) {
    return "[".repeat(depth) + value + "]".repeat(depth);
  }

  private static void assertCode(String text, int code) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOfSatisfying(SqlException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  private static byte[] parse(String text) {
    return JsonParser.parse(text.getBytes(StandardCharsets.UTF_8)).toDocument();
  }

  private static String print(byte[] document) {
    return new String(Json.toText(document), StandardCharsets.UTF_8);
  }
}
