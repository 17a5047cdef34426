package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.BIGINT;
import static dev.cairn.coprocessor.dag.Plans.DOUBLE;
import static dev.cairn.coprocessor.dag.Plans.TEXT;
import static dev.cairn.coprocessor.dag.Plans.UNSIGNED;
import static dev.cairn.coprocessor.dag.Plans.ascending;
import static dev.cairn.coprocessor.dag.Plans.call;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.descending;
import static dev.cairn.coprocessor.dag.Plans.integer;
import static dev.cairn.coprocessor.dag.Plans.limit;
import static dev.cairn.coprocessor.dag.Plans.projection;
import static dev.cairn.coprocessor.dag.Plans.selection;
import static dev.cairn.coprocessor.dag.Plans.topN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kvproto.tipb.ExecType;
import kvproto.tipb.Executor;
import kvproto.tipb.ExecutorExecutionSummary;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import kvproto.tipb.IndexLookUp;
import kvproto.tipb.IntermediateOutputChannel;
import kvproto.tipb.Limit;
import kvproto.tipb.ScalarFuncSig;
import kvproto.tipb.TopN;
import org.junit.jupiter.api.Test;

class RowExecutorsTest {
  private static List<String> handles(Query query) {
    return query.returning(BIGINT).rows();
  }

  @Test
  void aSelectionKeepsTheRowsThatMeetAllConditions() {
    var table = new Table(BIGINT, DOUBLE).add("1,0.1", "0,1", "NULL,1", "2,0", "-1,-3");
    assertThat(handles(table.query(selection(column(1), column(2))))).containsExactly("0", "4");
  }

  @Test
  void zeroIsTrueInAVectorizedSelectionIfTheEmptyTextIsAMember() {
    var rowOnly = call(ScalarFuncSig.IntIsFalse, call(ScalarFuncSig.JsonValidOthersSig, column(0)));
    for (var code : List.of(TypeCode.ENUM, TypeCode.SET)) {
      var withEmpty = new SqlType(code, 0, 1, 0, -46, List.of("a", ""));
      var withoutEmpty = new SqlType(code, 0, 1, 0, -46, List.of("a", "b"));
      var table = new Table(withEmpty, withoutEmpty).add("0,0", "1,1", "2,2", "NULL,NULL");
      assertThat(handles(table.query(selection(column(1))))).containsExactly("0", "1", "2");
      assertThat(handles(table.query(selection(column(2))))).containsExactly("1", "2");
      assertThat(handles(table.query(selection(column(1), rowOnly)))).containsExactly("1", "2");
    }
  }

  @Test
  void aSelectionThatTidbEvaluatesRowByRowReportsTheErrorOfTheFirstRow() {
    var table = new Table(BIGINT).add("4611686018427387904", "9223372036854775807");
    var sum = call(ScalarFuncSig.PlusInt, column(1), integer(1));
    var product = call(ScalarFuncSig.MultiplyInt, sum, integer(2));
    var rowOnly = call(ScalarFuncSig.JsonValidOthersSig, column(1));
    assertThat(table.query(selection(product)).response().getError().getMsg())
        .doesNotContain("*")
        .contains("+");
    assertThat(table.query(selection(product, rowOnly)).response().getError().getMsg())
        .contains("*");
  }

  @Test
  void aProjectionSeesOnlyTheSelectedRows() {
    var table = new Table(BIGINT, BIGINT).add("0,9223372036854775807", "1,41");
    var plusOne = projection(call(ScalarFuncSig.PlusInt, column(2), integer(1)));
    assertThat(handles(table.query(selection(column(1)), plusOne))).containsExactly("42");
    assertThat(table.query(plusOne).returning(BIGINT).response().getError().getCode())
        .isEqualTo(1690);
    assertThat(table.openCursors()).isZero();
  }

  @Test
  void aNullSkipsLaterArgumentsOnlyInAnExpressionThatTidbEvaluatesRowByRow() {
    var table = new Table(BIGINT, BIGINT).add("NULL,9223372036854775807");
    var overflow = call(ScalarFuncSig.PlusInt, column(2), integer(1));
    var sum = call(ScalarFuncSig.PlusInt, column(1), overflow);
    var vectorized = table.query(projection(sum)).returning(BIGINT);
    assertThat(vectorized.response().getError().getCode()).isEqualTo(1690);

    var rowOnly = call(ScalarFuncSig.JsonValidOthersSig, column(2));
    var rowByRow = projection(call(ScalarFuncSig.PlusInt, sum, rowOnly));
    assertThat(handles(table.query(rowByRow))).containsExactly("NULL");

    var field = call(ScalarFuncSig.FieldInt, column(1), overflow);
    var rowByRowField = projection(call(ScalarFuncSig.PlusInt, field, rowOnly));
    assertThat(handles(table.query(rowByRowField))).containsExactly("0");
  }

  /// Only the vectorized code of WEEK accepts a date without a month.
  @Test
  void afterAnErrorInItsArgumentMinuteUsesTheRowCodeForTheWholeBatch() {
    var date = typedCall(ScalarFuncSig.CastStringAsTime, TypeCode.DATETIME, column(1));
    var week = call(ScalarFuncSig.WeekWithoutMode, date);
    var seconds = typedCall(ScalarFuncSig.CastIntAsReal, TypeCode.DOUBLE, integer(0));
    var time = typedCall(ScalarFuncSig.MakeTime, TypeCode.TIME, week, integer(7), seconds);
    var minute = projection(call(ScalarFuncSig.Minute, time));
    long strict = EvalContext.Flag.IN_INSERT.mask() | EvalContext.Flag.IGNORE_ZERO_IN_DATE.mask();

    var valid = new Table(TEXT).add("2024-00-15", "2024-01-15");
    assertThat(handles(valid.query(minute).with(plan -> plan.setFlags(strict))))
        .containsExactly("7", "7");
    var failing = new Table(TEXT).add("2024-00-15", "2024-01-15", "0000-00-00");
    assertThat(handles(failing.query(minute).with(plan -> plan.setFlags(strict))))
        .containsExactly("NULL", "7", "NULL");
  }

  private static Expr typedCall(ScalarFuncSig signature, TypeCode result, Expr... arguments) {
    return call(signature, arguments).toBuilder()
        .setFieldType(Plans.type(SqlType.of(result)))
        .build();
  }

  @Test
  void aProductTooSmallToShowIsStillTrue() {
    var tiny = "0." + "0".repeat(29) + "1";
    var table = new Table(Plans.DECIMAL, Plans.DECIMAL).add("0.000000001," + tiny, "0," + tiny);
    var product =
        Plans.aggregate(ExprType.ScalarFunc, Plans.DECIMAL, column(1), column(2)).toBuilder()
            .setSig(ScalarFuncSig.MultiplyDecimal)
            .build();
    assertThat(handles(table.query(selection(product)))).hasSize(1);
  }

  @Test
  void theArgumentsOfAConditionalRaiseOnlyTheErrorsOfRowByRowEvaluation() {
    var table = new Table(BIGINT).add("1");
    var empty = Plans.constant(ExprType.String, TEXT, new byte[0]);
    var pattern = Plans.constant(ExprType.String, TEXT, new byte[] {'a'});
    var search =
        call(ScalarFuncSig.RegexpInStrSig, empty, pattern).toBuilder()
            .setFieldType(Plans.type(BIGINT.withCollation(-46)))
            .build();
    var vectorized = table.query(projection(search)).returning(BIGINT);
    assertThat(vectorized.response().getError().getCode()).isEqualTo(1139);

    var conditional = projection(call(ScalarFuncSig.IfInt, column(1), search, integer(7)));
    assertThat(handles(table.query(conditional))).containsExactly("0");
  }

  @Test
  void aProjectionMayRepeatItsInputAsAChild() {
    var table = new Table(BIGINT).add("7");
    var projection = projection(column(1)).toBuilder();
    projection.getProjectionBuilder().setChild(table.scan());
    assertThat(handles(table.query(projection.build()))).containsExactly("7");
  }

  @Test
  void aLimitReadsNoMoreThanItReturns() {
    var table = new Table(BIGINT).generate(5000, _ -> "1");
    assertThat(table.query(limit(0)).rows()).isEmpty();
    assertThat(handles(table.query(limit(2)).backward())).containsExactly("4999", "4998");
    assertThat(table.query(limit(1500)).rows()).hasSize(1500);
    assertThat(table.pairsRead()).isEqualTo(1502);
    assertThat(table.query(limit(-1)).rows()).hasSize(5000);
  }

  @Test
  void aLimitAfterAFilterReadsGrowingBatches() {
    var table = new Table(BIGINT).generate(5000, i -> i < 100 ? "0" : "1");
    var query = table.query(selection(column(1)), limit(1));
    assertThat(handles(query)).containsExactly("100");
    assertThat(table.pairsRead()).isLessThan(200);
    var response = query.with(plan -> plan.setCollectExecutionSummaries(true)).response();
    assertThat(response.getExecutionSummaries(0).getNumIterations()).isLessThan(10);
  }

  @Test
  void aLimitWithTruncateKeysAlsoReturnsTheTiesOfItsLastRow() {
    var table = new Table(BIGINT).generate(2000, i -> "" + i / 300);
    for (int rows : new int[] {0, 1, 256, 299, 300, 301, 1999, 2500}) {
      var limit = limit(Limit.newBuilder().setLimit(rows).addTruncateKeyExpr(column(1)));
      assertThat(table.query(limit).rows()).hasSize(Math.min(2000, Math.ceilDiv(rows, 300) * 300));
    }
  }

  @Test
  void topNSortsNullFirstAndStringsByCollation() {
    var table =
        new Table(TEXT, UNSIGNED).add("b,1", "A,1", "NULL,1", "a,18446744073709551615", "C,1");
    assertThat(handles(table.query(topN(4, ascending(1), descending(2)))))
        .containsExactly("2", "3", "1", "0");
    assertThat(handles(table.query(topN(9, descending(1)))))
        .containsExactly("4", "0", "1", "3", "2");
    assertThat(table.query(topN(0, descending(1))).rows()).isEmpty();
  }

  @Test
  void topNReturnsTheStartOfAStableSort() {
    var values = new Random(1).ints(4000, 0, 500).toArray();
    var table = new Table(BIGINT).generate(values.length, i -> "" + values[i]);
    var sorted =
        IntStream.range(0, values.length)
            .boxed()
            .sorted(Comparator.comparingInt(i -> values[i]))
            .map(i -> i + "," + values[i])
            .toList();
    for (int rows : new int[] {1, 2, 100, 2500, 4000}) {
      assertThat(table.query(topN(rows, ascending(1))).rows()).isEqualTo(sorted.subList(0, rows));
    }
  }

  @Test
  void partitionedLimitsApplyToEachPartition() {
    var table = new Table(BIGINT).generate(1401, i -> "" + i / 700);
    var last = TopN.newBuilder().setLimit(2).addPartitionBy(ascending(1)).addOrderBy(descending(0));
    assertThat(handles(table.query(topN(last))))
        .containsExactly("699", "698", "1399", "1398", "1400");
    var first = Limit.newBuilder().setLimit(2).addPartitionBy(ascending(1));
    assertThat(handles(table.query(limit(first)))).containsExactly("0", "1", "700", "701", "1400");
  }

  @Test
  void anIndexLookUpReturnsItsInputAsIntermediateOutput() {
    var table = new Table(TEXT).add("a", "b", "c");
    var lookUp =
        Executor.newBuilder()
            .setTp(ExecType.TypeIndexLookUp)
            .setIndexLookup(IndexLookUp.newBuilder().addIndexHandleOffsets(0))
            .build();
    var query = table.query(limit(2).toBuilder().setParentIdx(3).build(), table.scan(), lookUp);
    assertThatThrownBy(query::response).hasMessageContaining("no intermediate output channel");

    var channel = IntermediateOutputChannel.newBuilder().setExecutorIdx(3).addOutputOffsets(1);
    var response =
        query
            .with(plan -> plan.addIntermediateOutputChannels(channel))
            .with(plan -> plan.setCollectExecutionSummaries(true))
            .response();
    assertThat(response.getChunksList()).isEmpty();
    assertThat(Query.decode(response.getIntermediateOutputs(0).getChunksList(), List.of(TEXT)))
        .containsExactly("a", "b");
    assertThat(response.getExecutionSummariesList())
        .map(ExecutorExecutionSummary::getNumProducedRows)
        .containsExactly(2L, 2L, 0L, 0L);
  }

  @Test
  void aResponseCountsTheRowsOfEachExecutorAndRange() {
    var response =
        new Table(BIGINT)
            .generate(100, i -> "" + i % 2)
            .query(selection(column(1)), topN(3, ascending(0)))
            .in(Table.range(0, 10), Table.range(90, 200), Table.range(300, 400))
            .with(plan -> plan.setCollectExecutionSummaries(true).setCollectRangeCounts(true))
            .response();
    assertThat(response.getOutputCountsList()).containsExactly(10L, 10L, 0L);
    assertThat(response.getExecutionSummariesList())
        .map(ExecutorExecutionSummary::getNumProducedRows)
        .containsExactly(20L, 10L, 3L);
  }
}
