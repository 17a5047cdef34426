package dev.cairn.coprocessor.function;

import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.decimal;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.real;
import static dev.cairn.coprocessor.function.Calls.sqlNull;
import static dev.cairn.coprocessor.function.Calls.text;
import static dev.cairn.coprocessor.function.Calls.unsigned;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.column.Column;
import dev.cairn.coprocessor.column.Rows;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.expression.ColumnReference;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.EvalType;
import java.util.List;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

class OperatorTest {
  private static final Expression X = new ColumnReference(0, INT);

  private final Calls calls = new Calls();

  /// The results for the rows in which X is NULL, 0, 1 and 2.
  private static List<String> overRows(Expression expression) {
    var x = new Column(EvalType.INT);
    x.ensureCapacity(4);
    x.setNull(0);
    for (int row = 1; row < 4; row++) {
      x.setLong(row, row - 1);
    }
    var rows = new Rows();
    rows.setFirst(4);
    var result = expression.evaluate((_, _) -> x, rows);
    return List.of(0, 1, 2, 3).stream().map(row -> Calls.show(INT, result, row)).toList();
  }

  /// 10 DIV X, which warns if it is evaluated for zero.
  private Expression tenByX() {
    return calls.compile(ScalarFuncSig.IntDivideInt, INT, integer(10), X);
  }

  @Test
  void signedAndUnsignedIntegersCompareByValue() {
    assertThat(calls.call(ScalarFuncSig.LTInt, INT, integer(-1), unsigned(-1))).isEqualTo("1");
    assertThat(calls.call(ScalarFuncSig.GTInt, INT, unsigned(0), integer(-1))).isEqualTo("1");
    assertThat(calls.call(ScalarFuncSig.InInt, INT, integer(-1), unsigned(-1))).isEqualTo("0");
  }

  @Test
  void equalityIgnoresTheSignOfZeroAndTrailingZeros() {
    assertThat(calls.call(ScalarFuncSig.EQReal, INT, real(-0.0), real(0))).isEqualTo("1");
    assertThat(calls.call(ScalarFuncSig.InReal, INT, real(-0.0), real(0))).isEqualTo("1");
    assertThat(calls.call(ScalarFuncSig.InDecimal, INT, decimal("1.50"), decimal("1.5")))
        .isEqualTo("1");
  }

  @Test
  void stringsCompareInTheCollationOfTheCall() {
    var generalCi = INT.withCollation(-45);
    assertThat(calls.call(ScalarFuncSig.EQString, generalCi, text("a"), text("A "))).isEqualTo("1");
    assertThat(calls.call(ScalarFuncSig.InString, generalCi, text("a"), text("A "))).isEqualTo("1");
    assertThat(calls.call(ScalarFuncSig.EQString, INT, text("a"), text("a "))).isEqualTo("0");
  }

  @Test
  void onlyNullSafeEqualityDecidesOnNull() {
    assertThat(overRows(calls.compile(ScalarFuncSig.EQInt, INT, X, sqlNull())))
        .containsOnly("NULL");
    assertThat(overRows(calls.compile(ScalarFuncSig.NullEQInt, INT, X, sqlNull())))
        .containsExactly("1", "0", "0", "0");
  }

  @Test
  void inIsNullIfNothingMatchesAndACandidateIsNull() {
    assertThat(overRows(calls.compile(ScalarFuncSig.InInt, INT, X, sqlNull(), integer(1))))
        .containsExactly("NULL", "NULL", "1", "NULL");
    assertThat(overRows(calls.compile(ScalarFuncSig.InInt, INT, integer(5), integer(9), tenByX())))
        .containsExactly("NULL", "NULL", "0", "1");
  }

  @Test
  void andAndOrHaveThreeValues() {
    assertThat(overRows(calls.compile(ScalarFuncSig.LogicalAnd, INT, sqlNull(), X)))
        .containsExactly("NULL", "0", "NULL", "NULL");
    assertThat(overRows(calls.compile(ScalarFuncSig.LogicalOr, INT, sqlNull(), X)))
        .containsExactly("NULL", "NULL", "1", "1");
  }

  @Test
  void anOperandIsNotEvaluatedForRowsThatDoNotReachIt() {
    assertThat(overRows(calls.compile(ScalarFuncSig.LogicalAnd, INT, X, tenByX())))
        .containsExactly("NULL", "0", "1", "1");
    assertThat(overRows(calls.compile(ScalarFuncSig.IfInt, INT, X, tenByX(), integer(-1))))
        .containsExactly("-1", "-1", "10", "5");
    assertThat(overRows(calls.compile(ScalarFuncSig.CaseWhenInt, INT, X, tenByX())))
        .containsExactly("NULL", "NULL", "10", "5");
    assertThat(overRows(calls.compile(ScalarFuncSig.CoalesceInt, INT, X, tenByX(), integer(7))))
        .containsExactly("7", "0", "1", "2");
    assertThat(calls.warningCodes()).isEmpty();
  }

  @Test
  void isFalseIsNeverNullButNotIs() {
    assertThat(overRows(calls.compile(ScalarFuncSig.IntIsFalse, INT, X)))
        .containsExactly("0", "1", "0", "0");
    assertThat(overRows(calls.compile(ScalarFuncSig.UnaryNotInt, INT, X)))
        .containsExactly("NULL", "1", "0", "0");
  }

  @Test
  void aStringIsTrueIfItStartsWithANumberOtherThanZero() {
    assertThat(Calls.evaluate(Truth.isTrue(text("0.1x"), calls.context())).getLong(0)).isOne();
    assertThat(Calls.evaluate(Truth.isTrue(text("yes"), calls.context())).getLong(0)).isZero();
  }

  @Test
  void aWrongNumberOfArgumentsIsRefused() {
    assertThatThrownBy(() -> calls.compile(ScalarFuncSig.IfInt, INT, X, X))
        .isInstanceOf(RequestException.class)
        .hasMessageContaining("cannot take 2 arguments");
  }
}
