package dev.cairn.base.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CairnExceptionTest {
  private static final Set<ErrorCode> WITHOUT_HINT =
      Set.of(
          ErrorCode.CONFIG_INVALID,
          ErrorCode.DISK_FAILED,
          ErrorCode.PD_NOT_LEADING,
          ErrorCode.REQUEST_FAILED);

  @Test
  void aCodeWithManyCausesLeavesTheMessageUnchanged() {
    for (var code : WITHOUT_HINT) {
      assertThat(new CairnException(code, "it failed")).hasMessage("it failed");
      assertThat(code.advice()).isNotBlank();
    }
  }

  @Test
  void aCodeWithOneRemedyAppendsIt() {
    for (var code : EnumSet.complementOf(EnumSet.copyOf(WITHOUT_HINT))) {
      assertThat(new CairnException(code, "it failed"))
          .hasMessage("it failed (" + code.advice() + ")");
    }
  }

  @Test
  void aLockedDataDirectoryNamesTheFlagToChange() {
    var cause = new IOException("locked");
    var error = new CairnException(ErrorCode.DATA_DIR_IN_USE, "data is in use", cause);

    assertThat(error).hasMessageContaining("--data-dir").hasCause(cause);
    assertThat(error.code()).isEqualTo(ErrorCode.DATA_DIR_IN_USE);
  }
}
