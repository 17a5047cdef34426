package dev.cairn.coprocessor.dag;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.nio.ByteBuffer;
import java.util.List;
import kvproto.tipb.Aggregation;
import kvproto.tipb.ByItem;
import kvproto.tipb.ExecType;
import kvproto.tipb.Executor;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import kvproto.tipb.FieldType;
import kvproto.tipb.Limit;
import kvproto.tipb.Projection;
import kvproto.tipb.ScalarFuncSig;
import kvproto.tipb.Selection;
import kvproto.tipb.TopN;

/// Builds the parts of plans.
final class Plans {
  static final SqlType BIGINT = SqlType.of(TypeCode.LONGLONG);
  static final SqlType UNSIGNED = BIGINT.withFlags(SqlType.UNSIGNED_FLAG);
  static final SqlType DOUBLE = SqlType.of(TypeCode.DOUBLE);
  static final SqlType DECIMAL = SqlType.of(TypeCode.DECIMAL);

  /// `VARCHAR` with `utf8mb4_general_ci`.
  static final SqlType TEXT = SqlType.of(TypeCode.VARCHAR).withCollation(-45);

  static final SqlType SIZE =
      new SqlType(TypeCode.ENUM, 0, 6, 0, -46, List.of("small", "medium", "large"));

  private Plans() {}

  static FieldType type(SqlType type) {
    return FieldType.newBuilder()
        .setTp(type.code().code())
        .setFlag(type.flags())
        .setFlen(type.length())
        .setDecimal(type.decimals())
        .setCollate(type.collation())
        .addAllElems(type.elements())
        .build();
  }

  static byte[] word(long bits) {
    return ByteBuffer.allocate(Long.BYTES).putLong(bits).array();
  }

  static Expr constant(ExprType kind, SqlType type, byte[] value) {
    return Expr.newBuilder()
        .setTp(kind)
        .setFieldType(type(type))
        .setVal(ByteString.copyFrom(value))
        .build();
  }

  static Expr integer(long value) {
    return constant(ExprType.Int64, BIGINT, word(value ^ Long.MIN_VALUE));
  }

  static Expr column(int offset) {
    return constant(ExprType.ColumnRef, BIGINT, word(offset ^ Long.MIN_VALUE));
  }

  /// A call that returns a `BIGINT`.
  static Expr call(ScalarFuncSig signature, Expr... arguments) {
    return aggregate(ExprType.ScalarFunc, BIGINT, arguments).toBuilder().setSig(signature).build();
  }

  static Expr aggregate(ExprType function, SqlType result, Expr... arguments) {
    return Expr.newBuilder()
        .setTp(function)
        .setFieldType(type(result))
        .addAllChildren(List.of(arguments))
        .build();
  }

  static ByItem ascending(int offset) {
    return ByItem.newBuilder().setExpr(column(offset)).build();
  }

  static ByItem descending(int offset) {
    return ascending(offset).toBuilder().setDesc(true).build();
  }

  static Executor selection(Expr... conditions) {
    return Executor.newBuilder()
        .setTp(ExecType.TypeSelection)
        .setSelection(Selection.newBuilder().addAllConditions(List.of(conditions)))
        .build();
  }

  static Executor projection(Expr... exprs) {
    return Executor.newBuilder()
        .setTp(ExecType.TypeProjection)
        .setProjection(Projection.newBuilder().addAllExprs(List.of(exprs)))
        .build();
  }

  static Executor limit(long rows) {
    return limit(Limit.newBuilder().setLimit(rows));
  }

  static Executor limit(Limit.Builder limit) {
    return Executor.newBuilder().setTp(ExecType.TypeLimit).setLimit(limit).build();
  }

  static Executor topN(long rows, ByItem... order) {
    return topN(TopN.newBuilder().setLimit(rows).addAllOrderBy(List.of(order)));
  }

  static Executor topN(TopN.Builder topN) {
    return Executor.newBuilder().setTp(ExecType.TypeTopN).setTopN(topN).build();
  }

  static Executor hashAggregation(List<Expr> keys, Expr... functions) {
    return Executor.newBuilder()
        .setTp(ExecType.TypeAggregation)
        .setAggregation(
            Aggregation.newBuilder().addAllGroupBy(keys).addAllAggFunc(List.of(functions)))
        .build();
  }

  static Executor streamAggregation(List<Expr> keys, Expr... functions) {
    return hashAggregation(keys, functions).toBuilder().setTp(ExecType.TypeStreamAgg).build();
  }
}
