package dev.cairn.coprocessor.function;

import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.TEXT;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.json.JsonParser;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.charset.StandardCharsets;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

/// Each call has arguments and a result that fit 1 MiB, but needs more while it runs.
class FunctionMemoryTest {
  private static final SqlType JSON = SqlType.of(TypeCode.JSON);
  private static final SqlType MATCH = INT.withCollation(-46);

  private static void assertCounted(
      ScalarFuncSig signature, SqlType result, Expression... arguments) {
    assertThat(new Calls().call(signature, result, arguments)).isNotEmpty();
    var small =
        new Calls(
            new EvalContext(
                TestContexts.SELECT,
                EvalContext.Settings.DEFAULT,
                TestContexts.resources(1 << 20)));
    assertThatThrownBy(() -> small.call(signature, result, arguments))
        .hasMessageContaining("memory limit");
  }

  private static Expression nulls() {
    var text = "[" + "null,".repeat(80_000) + "null]";
    return Calls.bytes(JSON, JsonParser.parse(text.getBytes(StandardCharsets.UTF_8)).toDocument());
  }

  @Test
  void aCompiledRegularExpressionCounts() {
    assertCounted(ScalarFuncSig.RegexpLikeSig, MATCH, text("a"), text("[ab]{1000}".repeat(20)));
  }

  @Test
  void theTextOfARegularExpressionSearchCounts() {
    assertCounted(ScalarFuncSig.RegexpLikeSig, MATCH, text("é中".repeat(100_000)), text("é"));
  }

  @Test
  void aLikePatternCounts() {
    assertCounted(ScalarFuncSig.LikeSig, MATCH, text("a"), text("a".repeat(300_000)), integer('|'));
  }

  @Test
  void aSortKeyCounts() {
    assertCounted(
        ScalarFuncSig.InString, INT.withCollation(-45), text("a".repeat(600_000)), text("b"));
  }

  @Test
  void theValuesThatAJsonPathVisitsCount() {
    assertCounted(ScalarFuncSig.JsonExtractSig, JSON, nulls(), text("$[*].a"));
  }

  @Test
  void theValuesOfAnEditedJsonArrayCount() {
    assertCounted(ScalarFuncSig.JsonRemoveSig, JSON, nulls(), text("$[0]"));
  }

  @Test
  void theBufferOfPrintedJsonCounts() {
    assertCounted(ScalarFuncSig.CastJsonAsString, TEXT, nulls());
  }
}
