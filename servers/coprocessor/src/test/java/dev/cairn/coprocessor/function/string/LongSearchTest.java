package dev.cairn.coprocessor.function.string;

import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.TEXT;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.text;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.Resources;
import dev.cairn.coprocessor.context.TestContexts;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.function.Calls;
import dev.cairn.coprocessor.type.SqlType;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

/// A search in one row can take the product of two lengths in steps, and must still be stoppable.
class LongSearchTest {
  private static final Expression LONG_TEXT = text("a".repeat(100_000));
  private static final String ALMOST_FOUND = "a".repeat(1000) + "b";

  private int checks;

  /// The request is cancelled after its first check, when the search has begun.
  private void check() {
    if (++checks > 1) {
      throw new IllegalStateException("cancelled");
    }
  }

  private void assertStops(ScalarFuncSig signature, SqlType result, Expression... arguments) {
    var usual = TestContexts.resources();
    var resources = new Resources(usual.clock(), usual.random(), usual.memory(), this::check);
    var calls =
        new Calls(new EvalContext(TestContexts.SELECT, EvalContext.Settings.DEFAULT, resources));

    assertThatThrownBy(() -> calls.call(signature, result, arguments)).hasMessage("cancelled");
  }

  @Test
  void likeStopsWhenTheRequestIsCancelled() {
    assertStops(ScalarFuncSig.LikeSig, INT, LONG_TEXT, text("%" + ALMOST_FOUND), integer('|'));
  }

  @Test
  void replaceStopsWhenTheRequestIsCancelled() {
    assertStops(ScalarFuncSig.Replace, TEXT, LONG_TEXT, text(ALMOST_FOUND), text(""));
  }

  @Test
  void aRegularExpressionStopsWhenTheRequestIsCancelled() {
    assertStops(ScalarFuncSig.RegexpLikeSig, INT.withCollation(-46), LONG_TEXT, text(".{100}b"));
  }
}
