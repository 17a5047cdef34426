package dev.cairn.coprocessor.plan;

import dev.cairn.coprocessor.aggregate.Accumulator;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.expression.Coercion;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.function.LongBinaryOperator;
import kvproto.tipb.AggFunctionMode;
import kvproto.tipb.Expr;

/// Compiles aggregate functions. These are all that TiDB pushes to TiKV: it sends `AVG` as `COUNT`
/// and `SUM`, and the arguments of a `DISTINCT` aggregate as group keys.
final class AggregateCompiler {
  private static final SqlType UNSIGNED =
      SqlType.of(TypeCode.LONGLONG).withFlags(SqlType.UNSIGNED_FLAG);

  private final ExpressionCompiler expressions;
  private final EvalContext context;

  AggregateCompiler(ExpressionCompiler expressions, EvalContext context) {
    this.expressions = expressions;
    this.context = context;
  }

  Accumulator compile(Expr expr) {
    check(expr);
    var type = SqlType.of(expr.getFieldType());
    var memory = context.memory();
    return switch (expr.getTp()) {
      case Count ->
          Accumulator.count(
              integerResult(expr),
              expressions.compileAggregateArguments(expr.getChildrenList()),
              memory);
      case Sum -> Accumulator.sum(type, summand(expr, type), memory);
      case SumInt -> Accumulator.sum(integerResult(expr), argumentAs(type, expr), memory);
      case Min -> Accumulator.min(type, argumentAs(type, expr), memory);
      case Max -> Accumulator.max(type, argumentAs(type, expr), memory);
      case First -> Accumulator.first(type, argumentAs(type, expr), memory);
      case Agg_BitAnd -> bits(expr, (a, b) -> a & b, -1);
      case Agg_BitOr -> bits(expr, (a, b) -> a | b, 0);
      case Agg_BitXor -> bits(expr, (a, b) -> a ^ b, 0);
      default -> throw RequestException.unsupported("aggregate function " + expr.getTp());
    };
  }

  private static void check(Expr expr) {
    UnknownFields.refuse(expr);
    if (expr.getHasDistinct() || expr.getOrderByCount() > 0) {
      throw RequestException.unsupported("DISTINCT or ORDER BY in " + expr.getTp());
    }
    var mode = expr.getAggFuncMode();
    if (mode != AggFunctionMode.Partial1Mode && mode != AggFunctionMode.CompleteMode) {
      throw RequestException.unsupported("aggregate function " + expr.getTp() + " in " + mode);
    }
  }

  private Expression argument(Expr expr) {
    if (expr.getChildrenCount() != 1) {
      throw RequestException.malformed(
          "aggregate function %s cannot take %d arguments"
              .formatted(expr.getTp(), expr.getChildrenCount()));
    }
    return expressions.compileAggregateArguments(expr.getChildrenList()).getFirst();
  }

  private Expression argumentAs(SqlType type, Expr expr) {
    var argument = Coercion.to(type.evalType(), argument(expr), context);
    if (argument == null) {
      throw wrongResult(expr, type);
    }
    return argument;
  }

  private Expression summand(Expr expr, SqlType result) {
    if (result.evalType() != EvalType.DECIMAL && result.evalType() != EvalType.REAL) {
      throw wrongResult(expr, result);
    }
    var argument = argument(expr);
    if (result.evalType() == EvalType.DECIMAL && argument.type().evalType() == EvalType.INT) {
      return argument;
    }
    return Casts.to(SqlType.of(result.code()), argument, context);
  }

  private Accumulator bits(Expr expr, LongBinaryOperator operator, long identity) {
    var argument = Casts.to(UNSIGNED, argument(expr), context);
    return Accumulator.bits(integerResult(expr), argument, operator, identity, context.memory());
  }

  private static SqlType integerResult(Expr expr) {
    var type = SqlType.of(expr.getFieldType());
    if (type.evalType() != EvalType.INT) {
      throw wrongResult(expr, type);
    }
    return type;
  }

  private static RequestException wrongResult(Expr expr, SqlType type) {
    return RequestException.malformed(
        "aggregate function %s cannot return %s here".formatted(expr.getTp(), type.code()));
  }
}
