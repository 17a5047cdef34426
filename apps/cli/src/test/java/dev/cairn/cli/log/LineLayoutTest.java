package dev.cairn.cli.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.bytes.Redaction;
import dev.cairn.base.error.CairnException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class LineLayoutTest {
  @Test
  void anEventIsOneLineOfKeysAndValues(@TempDir Path dir) throws IOException {
    var file = dir.resolve("deep").resolve("cairn.log");
    LogSetup.toFile(file, "info");
    var log = LoggerFactory.getLogger("test");
    log.atInfo()
        .addKeyValue("region", 7)
        .addKeyValue("why", "two words")
        .addKeyValue("empty", "")
        .log("Leader elected");
    log.atDebug().log("not shown");
    log.atError().setCause(new IllegalStateException("boom")).log("It broke");
    LogSetup.toStandardError("error");
    var text = Files.readString(file);
    assertThat(text)
        .containsPattern(
            "(?m)^\\[\\d{4}/\\d\\d/\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{3} [+-]\\d\\d:\\d\\d] \\[INFO] "
                + "\\[[^]]+] Leader elected region=7 why=\"two words\" empty=\"\"$")
        .contains("[ERROR]")
        .contains("IllegalStateException: boom")
        .doesNotContain("not shown");
  }

  @Test
  void userKeysAreRedactedWhenConfigured(@TempDir Path dir) throws IOException {
    var file = dir.resolve("cairn.log");
    LogSetup.toFile(file, "info");
    LogSetup.adjust("warn", true);
    var log = LoggerFactory.getLogger("test");
    var key = Key.of("alice");
    log.atInfo().log("not important enough now");
    log.atWarn()
        .addKeyValue("key", key)
        .addKeyValue("range", new KeyRange(key, Key.EMPTY))
        .addKeyValue("region", 7)
        .addKeyValue("steps", List.of(Optional.of(key)))
        .addKeyValue("reason", new Redaction.UserText("key " + key))
        .setCause(new IllegalStateException("no record at " + Printable.marked(key.bytes())))
        .log("It broke");
    LogSetup.adjust("error", false);
    LogSetup.toStandardError("error");
    assertThat(Files.readString(file))
        .contains("It broke key=? range=? region=7 steps=[Optional[?]] reason=?")
        .contains("IllegalStateException: no record at ?")
        .doesNotContain("alice")
        .doesNotContain("not important");
  }

  @Test
  void anUnknownLevelIsRefused() {
    assertThatThrownBy(() -> LogSetup.toStandardError("loud"))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining("debug, info, warn, error");
  }
}
