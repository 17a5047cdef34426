package dev.cairn.coprocessor.function.math;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.REAL;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.number.Reals;
import java.util.function.DoublePredicate;
import java.util.function.DoubleUnaryOperator;
import kvproto.tipb.ScalarFuncSig;

/// Roots, powers, logarithms, circular functions and RAND.
final class RealFunctions {
  private static final double RADIANS_PER_DEGREE = 0.017453292519943295;
  private static final int RANDOM_MODULUS = 0x3fffffff;

  private RealFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.PI, call -> call.expect(REAL).strict(row -> row.setReal(Math.PI)));
    table.add(ScalarFuncSig.Sqrt, partial(x -> x >= 0, Math::sqrt));
    table.add(ScalarFuncSig.Exp, finite("exp", Exponentials::exp));
    table.add(ScalarFuncSig.Pow, call -> call.expect(REAL, REAL, REAL).eager(RealFunctions::pow));
    table.add(ScalarFuncSig.Log1Arg, logarithm(Exponentials::log));
    table.add(ScalarFuncSig.Log2Args, RealFunctions::logarithmToBase);
    table.add(ScalarFuncSig.Log2, logarithm(Exponentials::log2));
    table.add(ScalarFuncSig.Log10, logarithm(Exponentials::log10));
    table.add(ScalarFuncSig.Sin, total(Trigonometry::sin));
    table.add(ScalarFuncSig.Cos, total(Trigonometry::cos));
    table.add(ScalarFuncSig.Cot, finite("cot", x -> 1 / Trigonometry.tan(x)));
    table.add(ScalarFuncSig.Asin, partial(x -> Math.abs(x) <= 1, Trigonometry::asin));
    table.add(ScalarFuncSig.Acos, partial(x -> Math.abs(x) <= 1, Trigonometry::acos));
    table.add(ScalarFuncSig.Atan1Arg, total(Trigonometry::atan));
    table.add(
        ScalarFuncSig.Atan2Args,
        call ->
            call.expect(REAL, REAL, REAL)
                .eager(row -> row.setReal(Trigonometry.atan2(row.real(0), row.real(1)))));
    table.add(ScalarFuncSig.Degrees, total(x -> x * 180 / Math.PI));
    table.add(ScalarFuncSig.Radians, total(x -> x * RADIANS_PER_DEGREE));
    table.add(
        ScalarFuncSig.RandWithSeedFirstGen,
        call ->
            call.expect(REAL, INT)
                .withNulls(row -> row.setReal(firstRandom(row.isNull(0) ? 0 : row.integer(0)))));
  }

  private static ScalarFunction total(DoubleUnaryOperator function) {
    return partial(_ -> true, function);
  }

  /// A function that is NULL outside its domain. NaN, which vector distances can give, passes.
  private static ScalarFunction partial(DoublePredicate domain, DoubleUnaryOperator function) {
    return call ->
        call.expect(REAL, REAL)
            .strict(row -> {
              if (Double.isNaN(row.real(0)) || domain.test(row.real(0))) {
                row.setReal(function.applyAsDouble(row.real(0)));
              }
            });
  }

  /// A function whose result may be out of range.
  private static ScalarFunction finite(String name, DoubleUnaryOperator function) {
    return total(x -> {
      double result = function.applyAsDouble(x);
      if (!Double.isFinite(result)) {
        throw SqlException.outOfRange("DOUBLE", name + "(" + Reals.toPlainString(x) + ")");
      }
      return result;
    });
  }

  private static void pow(Row row) {
    double result = Exponentials.pow(row.real(0), row.real(1));
    if (!Double.isFinite(result)) {
      var base = Reals.toPlainString(row.real(0));
      var exponent = Reals.toPlainString(row.real(1));
      throw SqlException.outOfRange("DOUBLE", "pow(" + base + ", " + exponent + ")");
    }
    row.setReal(result);
  }

  private static ScalarFunction logarithm(DoubleUnaryOperator function) {
    return call -> partial(x -> checkLogarithm(x > 0, call), function).compile(call);
  }

  private static Expression logarithmToBase(Call call) {
    return call.expect(REAL, REAL, REAL)
        .eager(row -> {
          double base = row.real(0);
          if (checkLogarithm(base > 0 && base != 1 && row.real(1) > 0, call)) {
            row.setReal(Exponentials.log(row.real(1)) / Exponentials.log(base));
          }
        });
  }

  private static boolean checkLogarithm(boolean isDefined, Call call) {
    if (!isDefined) {
      call.context().warn(new SqlException(3020, "Invalid argument for logarithm"));
    }
    return isDefined;
  }

  /// The first number of MySQL's generator, which computes in unsigned 32-bit integers.
  private static double firstRandom(long seed) {
    int first = Integer.remainderUnsigned((int) (seed * 0x10001 + 55_555_555), RANDOM_MODULUS);
    int second = Integer.remainderUnsigned((int) (seed * 0x10000001), RANDOM_MODULUS);
    return (double) Integer.remainderUnsigned(3 * first + second, RANDOM_MODULUS) / RANDOM_MODULUS;
  }
}
