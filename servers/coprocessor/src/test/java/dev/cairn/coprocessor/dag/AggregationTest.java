package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.BIGINT;
import static dev.cairn.coprocessor.dag.Plans.DECIMAL;
import static dev.cairn.coprocessor.dag.Plans.DOUBLE;
import static dev.cairn.coprocessor.dag.Plans.SIZE;
import static dev.cairn.coprocessor.dag.Plans.TEXT;
import static dev.cairn.coprocessor.dag.Plans.UNSIGNED;
import static dev.cairn.coprocessor.dag.Plans.aggregate;
import static dev.cairn.coprocessor.dag.Plans.ascending;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.hashAggregation;
import static dev.cairn.coprocessor.dag.Plans.integer;
import static dev.cairn.coprocessor.dag.Plans.streamAggregation;
import static dev.cairn.coprocessor.dag.Plans.topN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;

class AggregationTest {
  private static final Expr COUNT_ALL = aggregate(ExprType.Count, BIGINT, integer(1));

  private static List<String> total(Table table, ExprType function, SqlType result) {
    return table
        .query(hashAggregation(List.of(), aggregate(function, result, column(1))))
        .returning(result)
        .rows();
  }

  @Test
  void anArgumentReportsTheErrorOfItsFirstFailingRow() {
    var table = new Table(BIGINT, BIGINT).add("0,-9223372036854775808", "9223372036854775807,0");
    var sum =
        Plans.call(
            ScalarFuncSig.PlusInt,
            Plans.call(ScalarFuncSig.PlusInt, column(1), integer(1)),
            Plans.call(ScalarFuncSig.MinusInt, column(2), integer(1)));
    var query = table.query(hashAggregation(List.of(), aggregate(ExprType.Max, BIGINT, sum)));
    assertThat(query.returning(BIGINT).response().getError().getMsg()).contains(" - ");
  }

  @Test
  void anArgumentThatNoRowNeedsCannotFail() {
    var table = new Table(BIGINT, BIGINT).add("NULL,9223372036854775807", "1,1");
    var sum =
        Plans.call(
            ScalarFuncSig.PlusInt,
            column(1),
            Plans.call(ScalarFuncSig.PlusInt, column(2), integer(1)));
    var query = table.query(hashAggregation(List.of(), aggregate(ExprType.Max, BIGINT, sum)));
    assertThat(query.returning(BIGINT).rows()).containsExactly("3");
  }

  @Test
  void noRowsMakeNoGroup() {
    assertThat(total(new Table(BIGINT), ExprType.Count, BIGINT)).isEmpty();
  }

  @Test
  void aggregatesOtherThanFirstSkipNull() {
    var table = new Table(BIGINT).add("NULL", "6", "-3", "NULL", "12");
    assertThat(total(table, ExprType.Count, BIGINT)).containsExactly("3");
    assertThat(total(table, ExprType.Sum, DECIMAL)).containsExactly("15");
    assertThat(total(table, ExprType.SumInt, BIGINT)).containsExactly("15");
    assertThat(total(table, ExprType.Min, BIGINT)).containsExactly("-3");
    assertThat(total(table, ExprType.Max, BIGINT)).containsExactly("12");
    assertThat(total(table, ExprType.Agg_BitAnd, UNSIGNED)).containsExactly("4");
    assertThat(total(table, ExprType.Agg_BitOr, UNSIGNED)).containsExactly("18446744073709551615");
    assertThat(total(table, ExprType.Agg_BitXor, UNSIGNED)).containsExactly("18446744073709551607");
    assertThat(total(table, ExprType.First, BIGINT)).containsExactly("NULL");
  }

  @Test
  void aGroupOfOnlyNullGivesNullOrTheIdentity() {
    var table = new Table(BIGINT).add("NULL");
    assertThat(total(table, ExprType.Count, BIGINT)).containsExactly("0");
    assertThat(total(table, ExprType.Sum, DECIMAL)).containsExactly("NULL");
    assertThat(total(table, ExprType.Max, BIGINT)).containsExactly("NULL");
    assertThat(total(table, ExprType.Agg_BitAnd, UNSIGNED)).containsExactly("18446744073709551615");
    assertThat(total(table, ExprType.Agg_BitOr, UNSIGNED)).containsExactly("0");
  }

  @Test
  void aSumOfIntegersMayExceed64Bits() {
    var lowest = new Table(BIGINT).generate(3, _ -> "-9223372036854775808").add("1");
    assertThat(total(lowest, ExprType.Sum, DECIMAL)).containsExactly("-27670116110564327423");
    var highest =
        new Table(UNSIGNED)
            .add("18446744073709551615", "9223372036854775807", "9223372036854775808");
    assertThat(total(highest, ExprType.Sum, DECIMAL)).containsExactly("36893488147419103230");
    assertThat(total(highest, ExprType.Max, UNSIGNED)).containsExactly("18446744073709551615");
  }

  @Test
  void anOverflowOfSumIntIsAnSqlError() {
    var response =
        new Table(BIGINT)
            .add("9223372036854775807", "1")
            .query(hashAggregation(List.of(), aggregate(ExprType.SumInt, BIGINT, column(1))))
            .returning(BIGINT)
            .response();
    assertThat(response.getError().getCode()).isEqualTo(1690);
    assertThat(response.getChunksList()).isEmpty();
  }

  @Test
  void decimalsAndDoublesAreAddedInTheirOwnType() {
    assertThat(total(new Table(DECIMAL).add("0.10", "0.25"), ExprType.Sum, DECIMAL))
        .containsExactly("0.35");
    assertThat(total(new Table(DOUBLE).add("0.5", "2"), ExprType.Sum, DOUBLE))
        .containsExactly("2.5");
  }

  @Test
  void aSumOfStringsConvertsThemAndWarns() {
    var query =
        new Table(TEXT)
            .add("1.5", "2x", "y")
            .query(hashAggregation(List.of(), aggregate(ExprType.Sum, DOUBLE, column(1))))
            .returning(DOUBLE);
    assertThat(query.rows()).containsExactly("3.5");
    assertThat(query.response().getWarningsList())
        .map(w -> w.getCode())
        .containsExactly(1292, 1292);
    var capped = query.with(plan -> plan.setMaxWarningCount(1)).response();
    assertThat(capped.getWarningsList()).hasSize(1);
    assertThat(capped.getWarningCount()).isEqualTo(2);
  }

  @Test
  void minAndMaxCompareEnumsByNameButTopNByNumber() {
    var table = new Table(SIZE).add("2", "1", "3");
    assertThat(total(table, ExprType.Min, SIZE)).containsExactly("3");
    assertThat(total(table, ExprType.Max, SIZE)).containsExactly("1");
    assertThat(table.query(topN(1, ascending(1))).rows()).containsExactly("1,1");
  }

  @Test
  void stringsAreGroupedByTheirCollation() {
    var table = new Table(TEXT).add("NULL", "NULL", "", "a", "A ", "b");
    var keys = List.of(column(1));
    for (var executor :
        List.of(hashAggregation(keys, COUNT_ALL), streamAggregation(keys, COUNT_ALL))) {
      assertThat(table.query(executor).returning(BIGINT, TEXT).rows())
          .containsExactly("2,NULL", "1,", "2,a", "1,b");
    }
  }

  @Test
  void zerosOfBothSignsAreOneGroupButDecimalScalesStayApart() {
    var rows =
        new Table(DECIMAL, DOUBLE)
            .add("1.0,0.0", "1.0,-0.0", "1.00,0.0")
            .query(hashAggregation(List.of(column(1), column(2)), COUNT_ALL))
            .returning(BIGINT)
            .rows();
    assertThat(rows).containsExactly("2", "1");
  }

  @Test
  void aNegativeZeroKeepsItsSignInAResult() {
    var negated =
        Plans.aggregate(ExprType.ScalarFunc, DOUBLE, column(1)).toBuilder()
            .setSig(ScalarFuncSig.UnaryMinusReal)
            .build();
    var query = new Table(DOUBLE).add("0.0").query(hashAggregation(List.of(negated), COUNT_ALL));
    assertThat(query.returning(BIGINT, DOUBLE).rows())
        .singleElement()
        .asString()
        .startsWith("1,-0");
  }

  @Test
  void theWeekOfAZeroDayIsNullAsAGroupKey() {
    long packed = ((2024L * 13 + 2) << 5) << 41;
    var bytes = ByteBuffer.allocate(Long.BYTES).putLong(packed).array();
    var zeroDay = Plans.constant(ExprType.MysqlTime, SqlType.of(TypeCode.DATE), bytes);
    var week = Plans.call(ScalarFuncSig.WeekWithMode, zeroDay, column(1));
    var query = new Table(BIGINT).add("0").query(hashAggregation(List.of(week), COUNT_ALL));
    assertThat(query.returning(BIGINT, BIGINT).rows()).containsExactly("1,NULL");
  }

  @Test
  void manyGroupsKeepTheirOwnStateInTheOrderOfTheirFirstRows() {
    var table = new Table(BIGINT).generate(6000, i -> i % 3000 == 7 ? "NULL" : "" + i % 3000);
    var expected =
        IntStream.range(0, 3000)
            .mapToObj(g -> "2," + (2 * g + 3000) + "," + g + "," + (g == 7 ? "NULL" : "" + g))
            .toList();
    var sum = aggregate(ExprType.Sum, DECIMAL, column(0));
    var first = aggregate(ExprType.First, BIGINT, column(0));
    for (var keys : List.of(List.of(column(1)), List.of(column(1), integer(5)))) {
      var query = table.query(hashAggregation(keys, COUNT_ALL, sum, first));
      assertThat(query.returning(BIGINT, DECIMAL, BIGINT, BIGINT).rows()).isEqualTo(expected);
    }
  }

  @Test
  void aStreamGroupMaySpanBatches() {
    var rows =
        new Table(BIGINT)
            .generate(4000, i -> "" + i / 1500)
            .query(streamAggregation(List.of(column(1)), COUNT_ALL))
            .returning(BIGINT, BIGINT)
            .rows();
    assertThat(rows).containsExactly("1500,0", "1500,1", "1000,2");
  }
}
