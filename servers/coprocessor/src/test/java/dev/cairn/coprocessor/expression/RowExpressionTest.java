package dev.cairn.coprocessor.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.column.Batch;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.Resources;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.function.Functions;
import dev.cairn.coprocessor.type.SqlType;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

/// Tests the limits on the memory and the time that evaluating a batch takes.
final class RowExpressionTest {
  private static final Batch NO_COLUMNS =
      (_, _) -> {
        throw new AssertionError("the expression has no columns");
      };

  private EvalContext context = TestContexts.select();

  private Expression call(ScalarFuncSig signature, SqlType type, Expression... arguments) {
    return Functions.TABLE.compile(
        new Call(signature, type, List.of(arguments), ByteString.EMPTY, context));
  }

  private Expression spaces(int count) {
    return call(ScalarFuncSig.Space, Calls.TEXT, Calls.integer(count));
  }

  /// Only one batch's results are accounted for, so no others may stay in memory.
  @Test
  void theStringsOfEarlierBatchesAreNotKept() {
    var choice = call(ScalarFuncSig.IfString, Calls.TEXT, Calls.integer(1), spaces(9), spaces(9));
    var coalesce = call(ScalarFuncSig.CoalesceString, Calls.TEXT, spaces(9));
    for (var expression : List.of(spaces(9), choice, coalesce)) {
      var rows = new Rows();
      rows.add(0);
      var _ = expression.evaluate(NO_COLUMNS, rows);
      rows.clear();
      rows.add(1);
      var result = expression.evaluate(NO_COLUMNS, rows);
      assertThat(IntStream.of(0, 1).mapToObj(result::getBytes)).containsExactly(null, nine());
    }
  }

  private static byte[] nine() {
    return ByteString.copyFromUtf8(" ".repeat(9)).toByteArray();
  }

  @Test
  void aBatchOfLongStringsCanBeStopped() {
    var plain = TestContexts.resources();
    var stopped =
        new Resources(
            plain.clock(),
            plain.random(),
            plain.memory(),
            () -> {
              throw new CancellationException();
            });
    context = new EvalContext(TestContexts.SELECT, EvalContext.Settings.DEFAULT, stopped);
    var rows = new Rows();
    rows.setFirst(Batch.ROWS_MAX);
    var cheap = call(ScalarFuncSig.MD5, Calls.TEXT, Calls.text("a"));
    assertThat(cheap.evaluate(NO_COLUMNS, rows).getBytes(0)).hasSize(32);
    var costly = call(ScalarFuncSig.MD5, Calls.TEXT, Calls.text("a".repeat(50_000)));
    assertThatThrownBy(() -> costly.evaluate(NO_COLUMNS, rows))
        .isInstanceOf(CancellationException.class);
  }
}
