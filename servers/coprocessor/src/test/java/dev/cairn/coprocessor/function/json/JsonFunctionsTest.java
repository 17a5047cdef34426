package dev.cairn.coprocessor.function.json;

import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.TEXT;
import static dev.cairn.coprocessor.function.Calls.sqlNull;
import static dev.cairn.coprocessor.function.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.json.JsonParser;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonFunctionsTest {
  static final SqlType JSON = SqlType.of(TypeCode.JSON);

  private final Calls calls = new Calls();

  /// Arguments are separated by semicolons; one that starts with `$` is a path.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Extract     | {"a":[1,{"b":2}]}; $.a[1].b          | 2
          Extract     | {"a b":1}; $ . "a b" [ last ]        | 1
          Extract     | [1,2,3]; $[last-1 to 7]              | [2, 3]
          Extract     | [1,2,3]; $[last-3 to last]           | NULL
          Extract     | [1]; $[0]; $[0]; $[1]                | [1, 1]
          Extract     | 1; $[*]                              | NULL
          Extract     | {"a":{"a":1}}; $**.a                 | [{"a": 1}, 1]
          Extract     | [1]; $**[0]                          | [1]
          Extract     | {"a":1}; $."*"                       | 1
          Extract     | [1]; $[0]; NULL                      | NULL
          Set         | {"a":1}; $.a; 2; $.b; NULL           | {"a": 2, "b": null}
          Set         | {"a":true}; $.a[5]; 2; $.x.y; 3      | {"a": [true, 2]}
          Set         | [null,null]; $[1]; [1]               | [null, [1]]
          Set         | 1; $; 2                              | 2
          Set         | [1]; $[*]; 2                         | error 3149
          Insert      | {"a":1}; $.a; 2; $.b; 3              | {"a": 1, "b": 3}
          Replace     | {"a":1}; $.a; 2; $.b; 3              | {"a": 2}
          Remove      | [1,{"a":2},3]; $[last]; $[1].a; $[7] | [1, {}]
          Remove      | 1; $[0]                              | 1
          Remove      | 1; $                                 | error 3153
          ArrayAppend | {"a":1}; $.a; [2]; $.a; 3; $.b; 4    | {"a": [1, [2], 3]}
          Array       | 1; NULL                              | [1, null]
          Object      | $k; 1; $k; NULL                      | {"$k": null}
          Object      | NULL; 1                              | error 3158
          Merge       | {"a":1}; {"a":[2]}; [3]; {}          | [{"a": [1, 2]}, 3, {}]
          MergePatch  | {"a":1}; {"a":null,"b":{"c":null}}   | {"b": {}}
          MergePatch  | NULL; {"a":1}                        | NULL
          MergePatch  | NULL; 1; {"a":1}                     | {"a": 1}
          Length      | {"a":[1,2]}; $.a                     | 2
          Length      | null                                 | 1
          Length      | [1]; $[0 to 1]                       | error 3149
          Contains    | [1,[2,{"a":3,"b":4}]]; [{"a":3},1.0] | 1
          Contains    | {"a":1}; 1                           | 0
          Contains    | {"a":1}; 1; $.b                      | NULL
          MemberOf    | [1]; [[1],2]                         | 1
          MemberOf    | 1; [[1],2]                           | 0
          Type        | 9223372036854775808                  | UNSIGNED INTEGER
          """)
  void functionsGiveTidbsResults(String name, String arguments, String expected) {
    var type =
        switch (name) {
          case "Length", "Contains", "MemberOf" -> INT;
          case "Type" -> TEXT;
          default -> JSON;
        };
    var values =
        Stream.of(arguments.split("; "))
            .map(JsonFunctionsTest::argument)
            .toArray(Expression[]::new);
    assertThat(outcome(ScalarFuncSig.valueOf("Json" + name + "Sig"), type, values))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a               | 1
          $a              | 1
          $.              | 2
          $.1a            | 4
          $."😀"x         | 5
          $."a            | 4
          $[-1]           | 2
          $[4294967296]   | 2
          $[2 to 1]       | 8
          $[last to last] | 8
          $**             | 3
          $***.a          | 3
          """)
  void anInvalidPathIsReportedWithItsPosition(String path, int position) {
    assertThatThrownBy(() -> calls.call(ScalarFuncSig.JsonExtractSig, JSON, json("1"), text(path)))
        .hasMessageEndingWith("character position " + position + ".");
  }

  @Test
  void repeatedWildcardsVisitEachValueOnce() {
    var document = json("[".repeat(100) + "1" + "]".repeat(100));
    var path = text("$" + "**[*]".repeat(50) + ".missing");
    assertThat(outcome(ScalarFuncSig.JsonExtractSig, JSON, document, path)).isEqualTo("NULL");
  }

  @Test
  void aResultWithTooManyLevelsIsRefused() {
    var deepest = json("[".repeat(100) + "1" + "]".repeat(100));
    assertThat(outcome(ScalarFuncSig.JsonArraySig, JSON, deepest)).isEqualTo("error 3157");
    assertThat(outcome(ScalarFuncSig.JsonSetSig, JSON, json("{}"), text("$.a"), deepest))
        .isEqualTo("error 3157");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "a\\"\\u00e9"     | a"é
          "a                | "a
          "a"b"             | error 3140
          "\\ud83d\\ude00"  | 😀
          "\\ud83d"         | error 1105
          """)
  void unquoteResolvesEscapesOnlyBetweenQuotes(String argument, String expected) {
    assertThat(outcome(ScalarFuncSig.JsonUnquoteSig, TEXT, text(argument))).isEqualTo(expected);
  }

  @Test
  void onlyDocumentsAndTheirTextAreValid() {
    assertThat(outcome(ScalarFuncSig.JsonValidStringSig, INT, text(" [1e999] "))).isEqualTo("1");
    assertThat(outcome(ScalarFuncSig.JsonValidStringSig, INT, text("[1"))).isEqualTo("0");
    assertThat(outcome(ScalarFuncSig.JsonValidJsonSig, INT, json("1"))).isEqualTo("1");
    assertThat(outcome(ScalarFuncSig.JsonValidOthersSig, INT, Calls.integer(1))).isEqualTo("0");
  }

  @Test
  void anInfiniteNumberCanBeComparedAndReplacedButHasNoText() {
    var infinity =
        calls.compile(ScalarFuncSig.CastRealAsJson, JSON, Calls.real(Double.POSITIVE_INFINITY));
    var array = calls.compile(ScalarFuncSig.JsonArraySig, JSON, json("1"), infinity);
    assertThat(outcome(ScalarFuncSig.JsonMemberOfSig, INT, infinity, array)).isEqualTo("1");
    assertThat(outcome(ScalarFuncSig.JsonMemberOfSig, INT, json("1e308"), array)).isEqualTo("0");
    assertThat(outcome(ScalarFuncSig.JsonReplaceSig, JSON, array, text("$[1]"), json("2")))
        .isEqualTo("[1, 2]");
    assertThat(outcome(ScalarFuncSig.CastJsonAsString, TEXT, array)).isEmpty();
  }

  @Test
  void aPathWithoutAValueIsMalformed() {
    var path = text("$");
    assertThatThrownBy(
            () -> calls.compile(ScalarFuncSig.JsonSetSig, JSON, json("1"), path, json("1"), path))
        .hasMessageContaining("JsonSetSig cannot take 4 arguments");
  }

  static Expression json(String text) {
    return Calls.bytes(JSON, JsonParser.parse(text.getBytes(StandardCharsets.UTF_8)).toDocument());
  }

  private static Expression argument(String text) {
    if (text.equals("NULL")) {
      return sqlNull();
    }
    return text.startsWith("$") ? text(text) : json(text);
  }

  private String outcome(ScalarFuncSig signature, SqlType type, Expression... arguments) {
    try {
      return calls.call(signature, type, arguments);
    } catch (SqlException e) {
      return "error " + e.code();
    }
  }
}
