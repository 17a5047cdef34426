package dev.cairn.coprocessor.plan;

import dev.cairn.coprocessor.codec.DatumReader;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.ColumnReference;
import dev.cairn.coprocessor.expression.Constant;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FailsAsNull;
import dev.cairn.coprocessor.expression.RetriedArgument;
import dev.cairn.coprocessor.function.Functions;
import dev.cairn.coprocessor.function.Truth;
import dev.cairn.coprocessor.function.time.DateArgument;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import kvproto.tipb.Expr;
import kvproto.tipb.ExprType;
import kvproto.tipb.ScalarFuncSig;

/// Compiles the expressions of one executor.
public final class ExpressionCompiler {
  /// The memory that a compiled node takes before it is evaluated.
  static final int NODE_BYTES = 256;

  /// After an error in an argument of a conditional function, TiDB evaluates it again row by row.
  private static final Set<ScalarFuncSig> RETRIED_ROW_BY_ROW =
      signatures("(If|CaseWhen|Coalesce).*|Logical(And|Or)");

  /// The others report an error in their first argument at once.
  private static final Set<ScalarFuncSig> FIRST_RETRIED_ROW_BY_ROW =
      signatures("(CaseWhen|Coalesce).*");

  /// After an error in their argument, TiDB evaluates it with its row code for the whole batch.
  private static final Set<ScalarFuncSig> TIME_FIELDS =
      signatures("Hour|Minute|Second|MicroSecond|UnixTimestamp(Int|Dec)");

  private static final Set<ScalarFuncSig> UNIX_TIMES = signatures("UnixTimestamp(Int|Dec)");

  /// Each level can double the work. Deeper conditional functions start with the row code.
  private static final int RETRY_DEPTH_MAX = 3;

  /// Their value for a partly zero date differs between the two kinds of code.
  private static final Set<ScalarFuncSig> WEEKS = signatures("Week(With.*|OfYear)");

  private final List<SqlType> input;
  private final EvalContext context;
  private int columnCount;

  /// [Call#neverVectorized] for the expression that is being compiled.
  private boolean neverVectorized;

  /// The number of enclosing [RetriedConditional]s.
  private int retryDepth;

  /// @param input the types of the columns that the expressions may refer to
  public ExpressionCompiler(List<SqlType> input, EvalContext context) {
    this.input = input;
    this.context = context;
  }

  public Expression compile(Expr expr) {
    return compileRoot(expr, false);
  }

  /// TiDB sorts by a column of the key's type, in which a computed FLOAT has single precision.
  Expression compileSortKey(Expr expr) {
    var key = compile(expr);
    if (expr.getTp() != ExprType.ScalarFunc || key.type().code() != TypeCode.FLOAT) {
      return key;
    }
    columnCount++;
    return new Call(expr.getSig(), key.type(), List.of(key), expr.getVal(), context)
        .strict(row -> row.setReal((float) row.real(0)));
  }

  /// The arguments of an aggregate, or the group keys.
  List<Expression> compileAggregateArguments(List<Expr> exprs) {
    return exprs.stream().map(this::aggregateArgument).toList();
  }

  List<Expression> compileAll(List<Expr> exprs) {
    return exprs.stream().map(this::compile).toList();
  }

  /// The INT conditions of a selection. If TiDB evaluates one of them row by row, it does so for
  /// all.
  List<Expression> compileConditions(List<Expr> exprs) {
    boolean rowByRow = exprs.stream().anyMatch(expr -> isRowByRow(expr, 1));
    neverVectorized = rowByRow;
    var conditions = new ArrayList<Expression>(exprs.size());
    for (var expr : exprs) {
      var value = compile(expr, 1, rowByRow);
      conditions.add(
          rowByRow
              ? new EarliestFailure(Truth.isTrue(value, context))
              : Truth.isTrueVectorized(value, context));
    }
    return conditions;
  }

  /// About how many columns the expressions so far fill when they evaluate a batch.
  int columnCount() {
    return columnCount;
  }

  private Expression aggregateArgument(Expr expr) {
    var vectorized = compileRoot(expr, true);
    return expr.getTp() == ExprType.ScalarFunc
        ? new AggregateArgument(
            new RetriedArgument(vectorized, () -> compileRowByRow(expr)), context)
        : vectorized;
  }

  private Expression compileRowByRow(Expr expr) {
    neverVectorized = true;
    return compile(expr, 1, true);
  }

  private Expression compileRoot(Expr expr, boolean isAggregated) {
    boolean rowByRow = isRowByRow(expr, 1);
    neverVectorized = rowByRow || isAggregated;
    return compile(expr, 1, rowByRow);
  }

  private Expression compile(Expr expr, int depth, boolean rowByRow) {
    check(expr, depth);
    return switch (expr.getTp()) {
      case ColumnRef -> reference(expr);
      case ScalarFunc -> call(expr, depth, rowByRow);
      default -> {
        columnCount++;
        yield Constants.compile(expr, context);
      }
    };
  }

  /// One function without vectorized code makes TiDB evaluate the whole expression row by row.
  private static boolean isRowByRow(Expr expr, int depth) {
    if (depth > PlanParser.NESTING_MAX) {
      throw PlanParser.tooDeep();
    }
    for (var child : expr.getChildrenList()) {
      if (isRowByRow(child, depth + 1)) {
        return true;
      }
    }
    return switch (expr.getSig()) {
      case Conv, JsonValidJsonSig, JsonValidStringSig, JsonValidOthersSig -> true;
      case LTVectorFloat32,
          LEVectorFloat32,
          GTVectorFloat32,
          GEVectorFloat32,
          EQVectorFloat32,
          NEVectorFloat32,
          NullEQVectorFloat32,
          VectorFloat32IsNull,
          CastVectorFloat32AsString,
          CastVectorFloat32AsVectorFloat32 ->
          true;
      default -> false;
    };
  }

  private static void check(Expr expr, int depth) {
    if (depth > PlanParser.NESTING_MAX) {
      throw PlanParser.tooDeep();
    }
    UnknownFields.refuse(expr);
    if (expr.getRpnArgsLen() != 0) {
      throw RequestException.unsupported("an expression in postfix form (rpn_args_len)");
    }
    if (expr.getHasDistinct() || expr.getOrderByCount() > 0) {
      throw RequestException.unsupported("DISTINCT or ORDER BY in " + expr.getTp());
    }
  }

  private Expression reference(Expr expr) {
    if (expr.getVal().size() != Long.BYTES) {
      throw RequestException.malformed("a column reference does not have 8 bytes");
    }
    long offset = new DatumReader(expr.getVal().toByteArray()).readComparableInt();
    if (offset < 0 || offset >= input.size()) {
      throw RequestException.malformed(
          "an expression refers to column %d of %d".formatted(offset, input.size()));
    }
    return new ColumnReference((int) offset, input.get((int) offset));
  }

  private static boolean hasWeek(Expr expr) {
    for (var child : expr.getChildrenList()) {
      if (hasWeek(child)) {
        return true;
      }
    }
    return WEEKS.contains(expr.getSig());
  }

  private Expression call(Expr expr, int depth, boolean rowByRow) {
    boolean isConditional = RETRIED_ROW_BY_ROW.contains(expr.getSig());
    boolean isRetried =
        isConditional && !rowByRow && !neverVectorized && retryDepth < RETRY_DEPTH_MAX;
    int firstBranch = FIRST_RETRIED_ROW_BY_ROW.contains(expr.getSig()) ? 0 : 1;
    int outerDepth = retryDepth;

    var arguments = new ArrayList<Expression>(expr.getChildrenCount());
    for (var child : expr.getChildrenList()) {
      if (child.getTp() != ExprType.ValueList) {
        boolean isBranch = isConditional && arguments.size() >= firstBranch;
        retryDepth = isRetried ? outerDepth + 1 : outerDepth;
        var argument = compile(child, depth + 1, rowByRow || (isBranch && !isRetried));
        retryDepth = outerDepth;
        if (rowByRow && child.getTp() == ExprType.ScalarFunc) {
          argument = DateArgument.of(expr.getSig(), argument, context);
        }
        if (TIME_FIELDS.contains(expr.getSig()) && !(neverVectorized && rowByRow)) {
          argument = new RetriedArgument(argument, () -> compileRowByRow(child));
        }
        arguments.add(
            UNIX_TIMES.contains(expr.getSig()) ? FailsAsNull.mark(argument, child) : argument);
      } else if (arguments.isEmpty()) {
        throw RequestException.malformed("a value list is the first argument of " + expr.getSig());
      } else if (child.getVal().isEmpty()) {
        // Nothing is in an empty list, not even NULL.
        return new Constant(SqlType.of(TypeCode.LONGLONG), column -> column.setLong(0, 0));
      } else {
        var members = Constants.list(child, arguments.getFirst().type(), context);
        columnCount += members.size();
        arguments.addAll(members);
      }
    }
    columnCount++;
    if (expr.getFieldType().getArray()) {
      throw RequestException.unsupported("an array as the result of " + expr.getSig());
    }
    var type = SqlType.ofResult(expr.getSig(), expr.getFieldType());
    var function =
        Functions.TABLE.compile(
            new Call(
                expr.getSig(), type, arguments, expr.getVal(), context, rowByRow, neverVectorized));
    return isRetried
        ? new RetriedConditional(
            new RetriedArgument(function, () -> compileRowByRow(expr)),
            arguments,
            firstBranch,
            hasWeek(expr),
            context)
        : function;
  }

  private static Set<ScalarFuncSig> signatures(String pattern) {
    return Arrays.stream(ScalarFuncSig.values())
        .filter(sig -> sig.name().matches(pattern))
        .collect(Collectors.toUnmodifiableSet());
  }
}
