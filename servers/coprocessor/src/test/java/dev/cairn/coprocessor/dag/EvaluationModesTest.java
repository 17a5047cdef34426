package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.BIGINT;
import static dev.cairn.coprocessor.dag.Plans.DOUBLE;
import static dev.cairn.coprocessor.dag.Plans.TEXT;
import static dev.cairn.coprocessor.dag.Plans.call;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.integer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.List;
import kvproto.tipb.ByItem;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

/// Results that depend on how TiDB evaluates an expression. Random queries found these cases.
class EvaluationModesTest {
  private static final SqlType DATETIME = SqlType.of(TypeCode.DATETIME);

  @Test
  void aComputedFloatSortsWithSinglePrecision() {
    var key =
        ByItem.newBuilder()
            .setExpr(typed(SqlType.of(TypeCode.FLOAT), ScalarFuncSig.CastIntAsReal, column(1)));
    var query =
        new Table(BIGINT)
            .add("1000000001", "1000000000")
            .query(Plans.topN(1, key.build(), Plans.ascending(0)));
    assertThat(query.rows()).containsExactly("0,1000000001");
  }

  @Test
  void aWarningInABranchMakesTheWeekOfAPartlyZeroDateNull() {
    var week =
        call(ScalarFuncSig.WeekOfYear, typed(DATETIME, ScalarFuncSig.CastStringAsTime, column(1)));
    var branch = call(ScalarFuncSig.IfInt, integer(1), week, integer(7));
    assertThat(values(new Table(TEXT).add("2024-00-10"), BIGINT, branch)).containsExactly("0");
    assertThat(values(new Table(TEXT).add("2024-00-10", "x"), BIGINT, branch))
        .containsExactly("NULL", "NULL");
  }

  @Test
  void theUnixTimeOfAnOverflowingAbsoluteValueIsZero() {
    var time = typed(DATETIME, ScalarFuncSig.CastIntAsTime, call(ScalarFuncSig.AbsInt, column(1)));
    assertThat(
            values(
                new Table(BIGINT).add("" + Long.MIN_VALUE),
                BIGINT,
                call(ScalarFuncSig.UnixTimestampInt, time)))
        .containsExactly("0");
  }

  @Test
  void theUnixTimeIsNullIfAFunctionInBetweenFailsAsNull() {
    var date =
        typed(DATETIME, ScalarFuncSig.MakeDate, call(ScalarFuncSig.AbsInt, column(1)), integer(1));
    assertThat(
            values(
                new Table(BIGINT).add("" + Long.MIN_VALUE),
                BIGINT,
                call(ScalarFuncSig.UnixTimestampInt, date)))
        .containsExactly("NULL");
  }

  @Test
  void vectorizedEltEvaluatesAChosenStringForTheWholeBatch() {
    var elt =
        typed(
            TEXT,
            ScalarFuncSig.Elt,
            column(1),
            typed(TEXT, ScalarFuncSig.CastIntAsString, call(ScalarFuncSig.AbsInt, column(1))));
    assertThat(values(new Table(BIGINT).add("" + Long.MIN_VALUE), TEXT, elt))
        .containsExactly("NULL");
    var both = new Table(BIGINT).add("" + Long.MIN_VALUE).add("1").query(Plans.projection(elt));
    assertThat(both.returning(TEXT).response().getError().getCode()).isEqualTo(1690);
  }

  @Test
  void theUnixTimeOfAnOverflowingDecimalDateIsNull() {
    var day = Plans.constant(ExprType.String, TEXT, new byte[] {'D', 'A', 'Y'});
    var date = typed(TEXT, ScalarFuncSig.SubDateDecimalInt, column(1), integer(1), day);
    var time = typed(DATETIME, ScalarFuncSig.CastStringAsTime, date);
    var seconds = call(ScalarFuncSig.UnixTimestampInt, time);
    var table = new Table(Plans.DECIMAL).add("-" + "9".repeat(30));
    assertThat(values(table, BIGINT, seconds)).containsExactly("NULL");
  }

  @Test
  void notANumberRoundsToZeroAndCannotBeAdded() {
    var table = new Table(DOUBLE).add("1e308");
    var nan = typed(DOUBLE, ScalarFuncSig.Sin, typed(DOUBLE, ScalarFuncSig.Degrees, column(1)));
    assertThat(values(table, DOUBLE, typed(DOUBLE, ScalarFuncSig.RoundReal, nan)))
        .containsExactly("0.0");
    assertThat(values(table, BIGINT, call(ScalarFuncSig.Sign, nan))).containsExactly("-1");
    var sum = table.query(Plans.projection(typed(DOUBLE, ScalarFuncSig.PlusReal, nan, nan)));
    assertThat(sum.returning(DOUBLE).response().getError().getCode()).isEqualTo(1690);
  }

  @Test
  void rowCodeDoesNotEvaluateTheListForANullValue() {
    var in = call(ScalarFuncSig.InInt, column(1), call(ScalarFuncSig.AbsInt, column(2)), column(2));
    var table = new Table(BIGINT, BIGINT).add("NULL," + Long.MIN_VALUE);
    assertThat(values(table, BIGINT, call(ScalarFuncSig.CoalesceInt, in, integer(7))))
        .containsExactly("7");
  }

  @Test
  void rowCodeOfADateFunctionToleratesAnInvalidTimeInItsArgument() {
    var time =
        typed(SqlType.of(TypeCode.TIME), ScalarFuncSig.MakeTime, integer(0), integer(1), column(1));
    var day =
        call(ScalarFuncSig.DayOfWeek, typed(DATETIME, ScalarFuncSig.CastDurationAsTime, time));
    var orZero = call(ScalarFuncSig.IntIsTrue, call(ScalarFuncSig.CoalesceInt, day, integer(0)));
    assertThat(values(new Table(DOUBLE).add("1", "1e-7"), BIGINT, orZero))
        .containsExactly("1", "0");
  }

  @Test
  void notANumberIsLessThanEveryNumber() {
    var table = new Table(DOUBLE).add("1", "1e308");
    var sine = typed(DOUBLE, ScalarFuncSig.Sin, typed(DOUBLE, ScalarFuncSig.Degrees, column(1)));
    assertThat(table.query(Plans.topN(1, ByItem.newBuilder().setExpr(sine).build())).rows())
        .containsExactly("1,1.0E308");
    assertThat(values(table, BIGINT, call(ScalarFuncSig.LTReal, sine, column(1))))
        .containsExactly("1", "1");
  }

  @Test
  void rowCodeChecksAKeyBeforeItEvaluatesTheValue() {
    var json = SqlType.of(TypeCode.JSON);
    var value = typed(json, ScalarFuncSig.CastIntAsJson, call(ScalarFuncSig.AbsInt, column(2)));
    var query =
        new Table(TEXT, BIGINT)
            .add("NULL," + Long.MIN_VALUE)
            .query(
                Plans.projection(
                    typed(
                        json,
                        ScalarFuncSig.CoalesceJson,
                        typed(json, ScalarFuncSig.JsonObjectSig, column(1), value))));
    assertThat(query.returning(json).response().getError().getCode()).isEqualTo(3158);
  }

  @Test
  void rowCodeChecksAPathBeforeItEvaluatesTheValue() {
    var json = SqlType.of(TypeCode.JSON);
    var edit =
        typed(
            json,
            ScalarFuncSig.JsonReplaceSig,
            typed(json, ScalarFuncSig.CastIntAsJson, column(1)),
            Plans.constant(ExprType.String, TEXT, new byte[] {'a'}),
            typed(json, ScalarFuncSig.CastIntAsJson, call(ScalarFuncSig.AbsInt, column(1))));
    var query =
        new Table(BIGINT)
            .add("" + Long.MIN_VALUE)
            .query(Plans.projection(typed(json, ScalarFuncSig.CoalesceJson, edit)));
    assertThat(query.returning(json).response().getError().getCode()).isEqualTo(3143);
  }

  @Test
  void onlyRowCodeOfIfNullTakesAnInvalidJsonPathForNull() {
    var json = SqlType.of(TypeCode.JSON);
    var document = typed(json, ScalarFuncSig.CastIntAsJson, call(ScalarFuncSig.AbsInt, column(1)));
    var ifNull =
        typed(
            json,
            ScalarFuncSig.IfNullJson,
            typed(json, ScalarFuncSig.JsonExtractSig, document, column(2)),
            typed(json, ScalarFuncSig.CastIntAsJson, column(1)));
    var vectorized = call(ScalarFuncSig.CastJsonAsInt, ifNull);
    var rowByRow = call(ScalarFuncSig.CoalesceInt, vectorized);
    var table = new Table(BIGINT, TEXT).add("-1,$", "-2,a");
    assertThat(values(table, BIGINT, rowByRow)).containsExactly("1", "-2");
    assertThat(
            table
                .query(Plans.projection(vectorized))
                .returning(BIGINT)
                .response()
                .getError()
                .getCode())
        .isEqualTo(3143);
    var overflow =
        new Table(BIGINT, TEXT).add(Long.MIN_VALUE + ",$").query(Plans.projection(rowByRow));
    assertThat(overflow.returning(BIGINT).response().getError().getCode()).isEqualTo(1690);
  }

  /// A `CASE` with a constant condition is replaced by its branch, which gets the `CASE`'s type.
  @Test
  void aRegexpWithABinaryResultMatchesInTheCollationOfItsArguments() {
    var ignoringCase = TEXT.withCollation(45);
    var exact = TEXT.withCollation(46);
    var replace =
        typed(
            TEXT.withCollation(SqlType.BINARY_COLLATION),
            ScalarFuncSig.RegexpReplaceSig,
            column(1),
            column(2),
            column(2));
    assertThat(values(new Table(ignoringCase, ignoringCase).add("Ab,a"), TEXT, replace))
        .containsExactly("ab");
    assertThat(values(new Table(exact, exact).add("Ab,a"), TEXT, replace)).containsExactly("Ab");
    assertThatThrownBy(() -> values(new Table(exact, ignoringCase).add("Ab,a"), TEXT, replace))
        .hasMessageContaining("collation binary");
  }

  @Test
  void theErrorForAnInfiniteDecimalHasNoSign() {
    var cast =
        typed(
            Plans.DECIMAL,
            ScalarFuncSig.CastRealAsDecimal,
            typed(DOUBLE, ScalarFuncSig.Degrees, column(1)));
    var query = new Table(DOUBLE).add("-1e308").query(Plans.projection(cast));
    assertThat(query.returning(Plans.DECIMAL).response().getError().getMsg()).endsWith("'Inf'");
  }

  private static List<String> values(Table table, SqlType type, Expr expr) {
    return table.query(Plans.projection(expr)).returning(type).rows();
  }

  private static Expr typed(SqlType type, ScalarFuncSig signature, Expr... arguments) {
    return call(signature, arguments).toBuilder().setFieldType(Plans.type(type)).build();
  }
}
