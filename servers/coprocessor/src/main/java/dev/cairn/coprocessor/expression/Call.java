package dev.cairn.coprocessor.expression;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.EvalContext;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.coprocessor.type.EvalType;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import kvproto.tipb.ScalarFuncSig;

/// One use of a scalar function in a plan.
///
/// @param type the result's type
/// @param metadata further settings of some functions, such as casts
/// @param rowByRow whether TiDB evaluates the enclosing expression without its vectorized code
/// @param neverVectorized whether unistore uses the row code even if no argument raises an error or
///   a warning, as it does in the argument of an aggregate
public record Call(
    ScalarFuncSig signature,
    SqlType type,
    List<Expression> arguments,
    ByteString metadata,
    EvalContext context,
    boolean rowByRow,
    boolean neverVectorized) {
  public Call {
    arguments = List.copyOf(arguments);
  }

  /// A call in an expression that TiDB vectorizes.
  public Call(
      ScalarFuncSig signature,
      SqlType type,
      List<Expression> arguments,
      ByteString metadata,
      EvalContext context) {
    this(signature, type, arguments, metadata, context, false, false);
  }

  public Expression argument(int index) {
    return arguments.get(index);
  }

  public Call withArguments(List<Expression> others) {
    return new Call(signature, type, others, metadata, context, rowByRow, neverVectorized);
  }

  /// A step of this call that computes a value of type `result` from one argument.
  public Call step(int argument, SqlType result) {
    return new Call(
        signature,
        result,
        List.of(argument(argument)),
        metadata,
        context,
        rowByRow,
        neverVectorized);
  }

  /// Row by row, TiDB checks some arguments before it evaluates the next. `isValid` gets a row of
  /// only that argument, which may be NULL. If it returns false, the argument becomes NULL.
  public Call checkingEarly(int argument, Predicate<Row> isValid) {
    if (!rowByRow) {
      return this;
    }
    var checked = new ArrayList<>(arguments);
    checked.set(
        argument,
        step(argument, argumentType(argument))
            .withNulls(row -> {
              if (isValid.test(row)) {
                row.setArgument(0);
              }
            }));
    return withArguments(checked);
  }

  public SqlType argumentType(int index) {
    return arguments.get(index).type();
  }

  /// Checks that the result and the arguments have these types, and returns the call with its
  /// arguments [converted][Coercion] to them.
  public Call expect(EvalType result, EvalType... parameters) {
    return expect(result, parameters.length, parameters.length, i -> parameters[i]);
  }

  /// The same for `min` to `max` arguments, with the type of each given by its position.
  public Call expect(EvalType result, int min, int max, IntFunction<EvalType> parameter) {
    if (arguments.size() < min || arguments.size() > max) {
      throw RequestException.malformed(
          "function %s cannot take %d arguments".formatted(signature, arguments.size()));
    }
    var converted = new ArrayList<Expression>(arguments.size());
    for (int i = 0; i < arguments.size(); i++) {
      var argument = Coercion.to(parameter.apply(i), arguments.get(i), context);
      if (argument == null) {
        throw RequestException.malformed(
            "argument %d of function %s is %s, not %s"
                .formatted(i + 1, signature, argumentType(i).code(), parameter.apply(i)));
      }
      converted.add(argument);
    }
    return new Call(
        signature, resultType(result), converted, metadata, context, rowByRow, neverVectorized);
  }

  private SqlType resultType(EvalType result) {
    if (type.evalType() == result) {
      return type;
    }
    if (type.code() == TypeCode.NULL || type.isHybrid()) {
      return Coercion.retype(type, result);
    }
    throw RequestException.malformed(
        "function %s returns %s, not %s".formatted(signature, result, type.code()));
  }

  /// The result is NULL if an argument is; the arguments after that one are not evaluated.
  public Expression strict(RowFunction function) {
    return new RowExpression(this, RowExpression.NullHandling.STOP, function);
  }

  /// The result is NULL if an argument is, but every argument is evaluated and may raise an error.
  /// Row by row, TiDB makes most such functions [#strict].
  public Expression eager(RowFunction function) {
    boolean alwaysEager =
        switch (signature) {
          case PlusReal,
              ModReal,
              ModInt,
              ModIntSignedSigned,
              ModIntSignedUnsigned,
              ModIntUnsignedSigned,
              ModIntUnsignedUnsigned ->
              true;
          default -> false;
        };
    return rowByRow && !alwaysEager
        ? strict(function)
        : new RowExpression(this, RowExpression.NullHandling.PROPAGATE, function);
  }

  /// The function also gets the rows with NULL arguments.
  public Expression withNulls(RowFunction function) {
    return new RowExpression(this, RowExpression.NullHandling.PASS, function);
  }

  /// Like [#withNulls], for a function that is NULL if its first argument is. Row by row, the
  /// others are then not evaluated.
  public Expression withLaterNulls(RowFunction function) {
    return rowByRow
        ? new RowExpression(this, RowExpression.NullHandling.STOP_AT_FIRST, function)
        : withNulls(function);
  }
}
