package dev.cairn.coprocessor.dag;

import static dev.cairn.coprocessor.dag.Plans.BIGINT;
import static dev.cairn.coprocessor.dag.Plans.DECIMAL;
import static dev.cairn.coprocessor.dag.Plans.SIZE;
import static dev.cairn.coprocessor.dag.Plans.TEXT;
import static dev.cairn.coprocessor.dag.Plans.UNSIGNED;
import static dev.cairn.coprocessor.dag.Plans.aggregate;
import static dev.cairn.coprocessor.dag.Plans.ascending;
import static dev.cairn.coprocessor.dag.Plans.call;
import static dev.cairn.coprocessor.dag.Plans.column;
import static dev.cairn.coprocessor.dag.Plans.constant;
import static dev.cairn.coprocessor.dag.Plans.descending;
import static dev.cairn.coprocessor.dag.Plans.hashAggregation;
import static dev.cairn.coprocessor.dag.Plans.integer;
import static dev.cairn.coprocessor.dag.Plans.limit;
import static dev.cairn.coprocessor.dag.Plans.selection;
import static dev.cairn.coprocessor.dag.Plans.topN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.plan.PlanParser;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import kvproto.tipb.AggFunctionMode;
import kvproto.tipb.DAGRequest;
import kvproto.tipb.EncodeType;
import kvproto.tipb.Endian;
import kvproto.tipb.ExecType;
import kvproto.tipb.Executor;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import kvproto.tipb.Limit;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class BadPlanTest {
  private static final int SMALLEST_STACK_BYTES = 1 << 20;

  private final Table table =
      new Table(BIGINT, TEXT, DECIMAL, SIZE).add("1,a,1.5,1", "NULL,NULL,NULL,NULL", "3,b,-2,3");

  private static void assertRefused(Query query, String reason) {
    assertThatThrownBy(query::response)
        .isInstanceOf(RequestException.class)
        .hasMessageContaining(reason);
  }

  private static UnknownFieldSet varint(int number, long value) {
    var field = UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build();
  }

  @Test
  void aMalformedPlanIsRefusedWithItsFault() {
    assertRefused(table.query().with(DAGRequest.Builder::clearExecutors), "no executors");
    assertRefused(table.query().with(plan -> plan.addOutputOffsets(-1)), "column 4294967295 of 5");
    assertRefused(table.query(selection(column(5))), "column 5 of 5");
    assertRefused(table.query(limit(1).toBuilder().clearLimit().build()), "no description");
    assertRefused(table.query(selection(constant(ExprType.Int64, BIGINT, new byte[3]))), "3 bytes");
    assertRefused(
        table.query(hashAggregation(List.of(), aggregate(ExprType.Max, BIGINT))), "0 arguments");
    assertRefused(
        table.query(hashAggregation(List.of(), aggregate(ExprType.Max, BIGINT, column(2)))),
        "cannot return LONGLONG");
    assertRefused(
        table.query(Collections.nCopies(64, limit(1)).toArray(Executor[]::new)), "65 executors");
  }

  @Test
  void whatIsNotImplementedIsRefusedByName() {
    var count = aggregate(ExprType.Count, BIGINT, column(1));
    var distinct = count.toBuilder().setHasDistinct(true).build();
    var merging = count.toBuilder().setAggFuncMode(AggFunctionMode.FinalMode).build();
    var concat = aggregate(ExprType.GroupConcat, TEXT, column(2));
    assertRefused(table.query(hashAggregation(List.of(), distinct)), "DISTINCT");
    assertRefused(table.query(hashAggregation(List.of(), merging)), "FinalMode");
    assertRefused(table.query(hashAggregation(List.of(), concat)), "GroupConcat");
    assertRefused(table.query(Executor.newBuilder().setTp(ExecType.TypeJoin).build()), "TypeJoin");
    assertRefused(table.query(limit(Limit.newBuilder().setChild(table.scan()))), "tree form");
    assertRefused(table.query(limit(1).toBuilder().setParentIdx(1).build()), "parent 1");
    assertRefused(
        table.query().with(plan -> plan.setEncodeType(EncodeType.TypeCHBlock)), "CHBlock");
  }

  @Test
  void anUnknownFieldOrEnumValueIsRefusedUnlessItIsZero() {
    assertThat(
            table
                .query(limit(Limit.newBuilder().setLimit(1).setUnknownFields(varint(9, 0))))
                .rows())
        .hasSize(1);
    assertRefused(
        table.query(limit(Limit.newBuilder().setUnknownFields(varint(9, 1)))),
        "field 9 of tipb.Limit");
    var newKind = Expr.newBuilder().setUnknownFields(varint(Expr.TP_FIELD_NUMBER, 777)).build();
    assertRefused(table.query(selection(newKind)), "value 777 of tipb.Expr.tp");
  }

  @Test
  void aBigEndianClientGetsDatums() {
    var query = table.query().with(plan -> plan.setEncodeType(EncodeType.TypeChunk));
    assertThat(query.response().getEncodeType()).isEqualTo(EncodeType.TypeChunk);
    query.with(plan -> plan.getChunkMemoryLayoutBuilder().setEndian(Endian.BigEndian));
    assertThat(query.response().getEncodeType()).isEqualTo(EncodeType.TypeDefault);
    assertThat(query.rows()).isEqualTo(table.query().rows());
  }

  @Test
  void theDeepestPlanFitsASmallStackAndADeeperOneIsRefused()
      throws ExecutionException, InterruptedException {
    // The executor, the selection and the innermost field type are nested messages too.
    int deepest = PlanParser.NESTING_MAX - 4;
    for (var signature :
        List.of(ScalarFuncSig.LogicalOr, ScalarFuncSig.PlusInt, ScalarFuncSig.IfNullInt)) {
      assertThat(onSmallStack(() -> chain(signature, deepest).rows().size())).isBetween(2, 3);
    }
    assertRefused(chain(ScalarFuncSig.LogicalOr, deepest + 1), "more than 1000 levels");
  }

  private Query chain(ScalarFuncSig signature, int depth) {
    var expr = column(1);
    for (int i = 0; i < depth; i++) {
      expr = call(signature, expr, integer(0));
    }
    return table.query(selection(expr));
  }

  private static int onSmallStack(Callable<Integer> work)
      throws ExecutionException, InterruptedException {
    var task = new FutureTask<>(work);
    Thread.ofPlatform().stackSize(SMALLEST_STACK_BYTES).start(task);
    return task.get();
  }

  @Test
  void groupsHeapsAndTheResponseCountAgainstTheMemoryBudget() {
    var large = new Table(TEXT).generate(20_000, i -> "x".repeat(100) + i);
    int budget = 1 << 20;
    assertThat(large.query(topN(5, descending(1))).withMemory(budget).rows()).hasSize(5);
    assertRefused(large.query().withMemory(budget), "memory");
    assertRefused(large.query(topN(20_000, ascending(1)), limit(1)).withMemory(budget), "memory");
    var groups = large.query(hashAggregation(List.of(column(1))), limit(1)).returning(TEXT);
    assertRefused(groups.withMemory(budget), "memory");
    assertThat(large.openCursors()).isZero();
  }

  @Test
  void aMutatedPlanGivesAResultOrARequestException() {
    var filter = selection(call(ScalarFuncSig.GEInt, column(0), integer(0)));
    var price = constant(ExprType.MysqlDecimal, DECIMAL, new byte[] {3, 2, (byte) 0x81, 50});
    var groups =
        hashAggregation(
            List.of(column(2), column(3)),
            aggregate(ExprType.Sum, DECIMAL, column(1)),
            aggregate(ExprType.Max, SIZE, column(4)),
            aggregate(ExprType.Agg_BitOr, UNSIGNED, column(3)),
            aggregate(ExprType.Min, DECIMAL, price));
    var random = new Random(39);
    int refused = 0;
    for (var encoding : List.of(EncodeType.TypeDefault, EncodeType.TypeChunk)) {
      var query = table.query(filter, groups, topN(2, descending(4), ascending(0)), limit(5));
      var plan = query.with(request -> request.setEncodeType(encoding)).encoded();
      for (int i = 0; i < 10_000; i++) {
        var bytes = plan.toByteArray();
        for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
          int position = random.nextInt(bytes.length);
          bytes[position] =
              (byte)
                  (random.nextBoolean()
                      ? random.nextInt(256)
                      : bytes[position] + random.nextInt(9) - 4);
        }
        try {
          query.run(ByteString.copyFrom(bytes));
        } catch (RequestException _) {
          refused++;
        }
      }
    }
    assertThat(refused).isBetween(1000, 19_000);
    assertThat(table.openCursors()).isZero();
  }
}
