package dev.cairn.fuzz;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Tests the rules that a [Decoder] is held to.
final class DecoderTest {
  private static RuntimeException check(Consumer<byte[]> decode) {
    return new Decoder("test", List.of(), decode).check(new byte[8]);
  }

  @Test
  void anExceptionOfTheJdkIsAFinding() {
    assertThatThrownBy(() -> check(input -> input[8] = 1))
        .isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void aViolatedInvariantIsAFinding() {
    assertThatThrownBy(() ->
            check(_ -> {
              throw new CairnException(ErrorCode.BUG, "broken");
            }))
        .hasMessageContaining("broken");
  }

  @Test
  void aLargeAllocationIsAFindingEvenWithANamedError() {
    assertThatThrownBy(() ->
            check(_ -> {
              throw new CairnException(
                  ErrorCode.FILE_CORRUPT, "hash " + Arrays.hashCode(new byte[4 << 20]));
            }))
        .hasMessageContaining("allocated");
  }
}
