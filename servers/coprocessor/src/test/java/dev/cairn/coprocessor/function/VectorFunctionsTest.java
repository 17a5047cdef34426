package dev.cairn.coprocessor.function;

import static dev.cairn.coprocessor.function.Calls.INT;
import static dev.cairn.coprocessor.function.Calls.REAL;
import static dev.cairn.coprocessor.function.Calls.TEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.coprocessor.expression.Expression;
import dev.cairn.coprocessor.type.SqlType;
import dev.cairn.coprocessor.type.TypeCode;
import dev.cairn.coprocessor.vector.Vectors;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import kvproto.tipb.ScalarFuncSig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VectorFunctionsTest {
  private static final SqlType VECTOR = SqlType.of(TypeCode.VECTOR);

  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource({
    "VecL1DistanceSig, 14",
    "VecL2DistanceSig, 10",
    "VecNegativeInnerProductSig, 25",
    "VecCosineDistanceSig, 2"
  })
  void distancesNeedEqualDimensions(ScalarFuncSig distance, String expected) {
    assertThat(calls.call(distance, REAL, vector(3, 4), vector(-3, -4))).isEqualTo(expected);
    assertThatThrownBy(() -> calls.call(distance, REAL, vector(1), vector(1, 2)))
        .hasMessage("vectors have different dimensions: 1 and 2");
  }

  @Test
  void theCosineDistanceFromZeroIsNull() {
    assertThat(calls.call(ScalarFuncSig.VecCosineDistanceSig, REAL, vector(0), vector(1)))
        .isEqualTo("NULL");
  }

  @Test
  void aVectorHasDimensionsANormAndText() {
    assertThat(calls.call(ScalarFuncSig.VecDimsSig, INT, vector())).isEqualTo("0");
    assertThat(calls.call(ScalarFuncSig.VecL2NormSig, REAL, vector(3, -4))).isEqualTo("5");
    assertThat(calls.call(ScalarFuncSig.VecAsTextSig, TEXT, vector(0.1f, -0f, 1e10f)))
        .isEqualTo("[0.1,-0,10000000000]");
  }

  @Test
  void aCastChecksTheLength() {
    assertThat(calls.call(ScalarFuncSig.CastVectorFloat32AsString, TEXT.withSize(2, 0), vector(1)))
        .isEqualTo("[1");
    assertThatThrownBy(() ->
            calls.call(
                ScalarFuncSig.CastVectorFloat32AsVectorFloat32,
                VECTOR.withSize(3, 0),
                vector(1, 2)))
        .hasMessage("vector has 2 dimensions, does not fit VECTOR(3)");
  }

  @Test
  void vectorsAreOrderedByTheirElements() {
    assertThat(Vectors.compare(encode(1, 9), encode(2))).isNegative();
    assertThat(Vectors.compare(encode(1, 0), encode(1))).isPositive();
    assertThat(Vectors.compare(encode(0f), encode(-0f))).isZero();
  }

  @Test
  void aCountBeyondTheDataIsRefused() {
    assertThat(Vectors.encodedLength(encode(1, 2), 0)).isEqualTo(12);
    assertThatThrownBy(() -> Vectors.encodedLength(new byte[] {0, 0, 0, 0x40}, 0))
        .hasMessageContaining("vector of 1073741824 elements is truncated");
  }

  private static Expression vector(float... elements) {
    return Calls.bytes(VECTOR, encode(elements));
  }

  private static byte[] encode(float... elements) {
    var bytes = new byte[4 + 4 * elements.length];
    var out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(elements.length);
    out.asFloatBuffer().put(elements);
    return bytes;
  }
}
