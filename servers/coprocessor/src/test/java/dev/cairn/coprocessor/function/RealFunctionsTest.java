package dev.cairn.coprocessor.function;

import static dev.cairn.coprocessor.function.Calls.REAL;
import static dev.cairn.coprocessor.function.Calls.integer;
import static dev.cairn.coprocessor.function.Calls.real;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import kvproto.tipb.ScalarFuncSig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The expected values are TiDB's own results on x86-64.
class RealFunctionsTest {
  private final Calls calls = new Calls();

  @ParameterizedTest
  @CsvSource(
      nullValues = "NULL",
      value = {
        "Sin, 0.7, 0.644217687237691",
        "Sin, -4, 0.7568024953079282",
        "Sin, 1e22, -0.8522008497671889",
        "Sin, 1e308, 0.45339649050164915",
        "Cos, 2, -0.4161468365471424",
        "Cos, -1e9, 0.8378871813639024",
        "Cot, 1, 0.6420926159343308",
        "Cot, -2, 0.45765755436028577",
        "Asin, 0.9, 1.1197695149986342",
        "Acos, -0.3, 1.8754889808102941",
        "Acos, 2, NULL",
        "Atan1Arg, 1.5, 0.982793723247329",
        "Atan1Arg, -9, -1.460139105621001",
        "Exp, 1, 2.718281828459045",
        "Exp, -740, 4.2e-322",
        "Log1Arg, 10, 2.302585092994046",
        "Log1Arg, 0, NULL",
        "Log2, 1024, 10",
        "Log2, 10, 3.321928094887362",
        "Log10, 1000, 3",
        "Sqrt, -1, NULL",
        "Degrees, 1, 57.29577951308232",
        "Radians, 33, 0.5759586531581288"
      })
  void resultsEqualTidbsToTheLastBit(ScalarFuncSig function, double x, @Nullable Double expected) {
    var result = Calls.evaluate(calls.compile(function, REAL, real(x)));
    assertThat(result.isNull(0) ? null : result.getDouble(0)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "1.1, 50, 117.39085287969571",
    "10, -5, 0.00001",
    "2, 0.75, 1.681792830507429",
    "-3, 3, -27",
    "0.5, 1e6, 0"
  })
  void powersEqualTidbsToTheLastBit(double x, double y, double expected) {
    var result = Calls.evaluate(calls.compile(ScalarFuncSig.Pow, REAL, real(x), real(y)));
    assertThat(result.getDouble(0)).isEqualTo(expected);
  }

  @Test
  void aResultThatIsNotFiniteIsAnError() {
    assertThatThrownBy(() -> calls.call(ScalarFuncSig.Cot, REAL, real(0)))
        .hasMessage("DOUBLE value is out of range in 'cot(0)'");
    assertThatThrownBy(() -> calls.call(ScalarFuncSig.Pow, REAL, real(-8), real(0.25)))
        .hasMessage("DOUBLE value is out of range in 'pow(-8, 0.25)'");
  }

  @Test
  void aSeedDeterminesTheRandomNumber() {
    assertThat(calls.call(ScalarFuncSig.RandWithSeedFirstGen, REAL, integer(-42)))
        .isEqualTo("0.6475298429350647");
  }
}
