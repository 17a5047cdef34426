package dev.cairn.cli.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ModuleFileTest {
  @TempDir Path directory;

  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @ParameterizedTest
  @CsvSource({
    "'(block ', ')'",
    "'block ', 'end '",
    "'i32.const 0 if ', 'end '",
    "'(if (local.get 0) (then ', '))'"
  })
  void blocksThatAreNestedTooDeeplyAreRefusedWithThatCause(String open, String close)
      throws IOException {
    var tooDeep = module(open.repeat(30_000) + close.repeat(30_000));
    assertThatThrownBy(() -> ModuleFile.read(tooDeep)).hasMessageContaining("nested 3000");

    int allowed = ModuleFile.NESTING_MAX - 3;
    var deepest = open.repeat(allowed) + close.repeat(allowed);
    var comments = ";; " + open.repeat(9) + "\n(; " + open.repeat(9) + " ;)";
    assertThat(ModuleFile.read(module(comments + deepest + deepest))).isNotEmpty();
  }

  private Path module(String body) throws IOException {
    return Files.writeString(
        directory.resolve("f.wat"),
        "(module (memory 1) (func (export \"call\") (local i32) " + body + "))");
  }
}
