package dev.cairn.coprocessor.function;

import static dev.cairn.coprocessor.type.EvalType.INT;
import static dev.cairn.coprocessor.type.EvalType.REAL;
import static dev.cairn.coprocessor.type.EvalType.STRING;
import static dev.cairn.coprocessor.type.EvalType.VECTOR;

import dev.cairn.coprocessor.context.SqlException;
import dev.cairn.coprocessor.expression.Call;
import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.expression.FunctionTable;
import dev.cairn.coprocessor.expression.Row;
import dev.cairn.coprocessor.expression.ScalarFunction;
import dev.cairn.coprocessor.function.cast.StringResults;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.vector.VectorMath;
import dev.cairn.coprocessor.vector.Vectors;
import java.util.function.ToDoubleBiFunction;
import kvproto.tipb.ScalarFuncSig;

/// The functions and casts of VECTOR values.
final class VectorFunctions {
  private VectorFunctions() {}

  static void register(FunctionTable table) {
    table.add(ScalarFuncSig.VecDimsSig, VectorFunctions::dimensions);
    table.add(ScalarFuncSig.VecAsTextSig, VectorFunctions::asText);
    table.add(ScalarFuncSig.VecL2NormSig, VectorFunctions::norm);
    table.add(ScalarFuncSig.VecL1DistanceSig, distance(VectorMath::l1Distance));
    table.add(ScalarFuncSig.VecL2DistanceSig, distance(VectorMath::l2Distance));
    table.add(ScalarFuncSig.VecCosineDistanceSig, distance(VectorMath::cosineDistance));
    table.add(
        ScalarFuncSig.VecNegativeInnerProductSig,
        distance((left, right) -> -VectorMath.innerProduct(left, right)));
    table.add(ScalarFuncSig.CastVectorFloat32AsString, VectorFunctions::castToString);
    table.add(ScalarFuncSig.CastVectorFloat32AsVectorFloat32, VectorFunctions::castToVector);
  }

  private static Expression dimensions(Call call) {
    return call.expect(INT, VECTOR).strict(row -> row.setInteger(Vectors.dimensions(row.bytes(0))));
  }

  private static Expression asText(Call call) {
    return call.expect(STRING, VECTOR).strict(row -> row.setBytes(Vectors.toText(row.bytes(0))));
  }

  private static Expression norm(Call call) {
    return call.expect(REAL, VECTOR)
        .strict(row -> setUnlessNaN(row, VectorMath.l2Norm(row.bytes(0))));
  }

  private static ScalarFunction distance(ToDoubleBiFunction<byte[], byte[]> measure) {
    return call ->
        call.expect(REAL, VECTOR, VECTOR)
            .eager(row -> setUnlessNaN(row, measure.applyAsDouble(row.bytes(0), row.bytes(1))));
  }

  private static void setUnlessNaN(Row row, double value) {
    if (!Double.isNaN(value)) {
      row.setReal(value);
    }
  }

  private static Expression castToString(Call call) {
    return call.expect(STRING, VECTOR)
        .strict(row ->
            row.setBytes(
                StringResults.cut(Vectors.toText(row.bytes(0)), call.type(), call.context())));
  }

  private static Expression castToVector(Call call) {
    int expected = call.type().length();
    return call.expect(VECTOR, VECTOR)
        .strict(row -> {
          int actual = Vectors.dimensions(row.bytes(0));
          if (expected != SqlType.UNSPECIFIED && actual != expected) {
            throw new SqlException(
                1105,
                "vector has " + actual + " dimensions, does not fit VECTOR(" + expected + ")");
          }
          row.setArgument(0);
        });
  }
}
