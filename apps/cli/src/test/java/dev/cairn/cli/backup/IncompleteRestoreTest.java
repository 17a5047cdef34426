package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.engine.replicated.RawFormat;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(180)
final class IncompleteRestoreTest {
  private static final String KEY = "r\0\0\0a";

  @TempDir private Path home;

  @Test
  void aTimeThatADestroyedRangeMayBeIncompleteAtIsRestoredOnlyOnRequest() {
    long inGap = backUpWithAScanAroundADestruction();
    var restore = "restore point --full %1$s/full --log %1$s/log --to %2$d".formatted(home, inGap);

    try (var target = new RestoreFixture(home.resolve("target"), RawFormat.V2)) {
      assertThat(target.run(Exit.FAILED, restore.split(" ")))
          .contains("UnsafeDestroyRange", "--allow-incomplete");
      assertThat(target.rawGet(KEY)).isNullOrEmpty();

      assertThat(target.run(Exit.OK, (restore + " --allow-incomplete").split(" ")))
          .contains("warning: a range that UnsafeDestroyRange");
      assertThat(target.rawGet(KEY)).isEqualTo("value");
    }
  }

  /// Returns a time during a pause of the log, after which the store scans its Region again.
  private long backUpWithAScanAroundADestruction() {
    try (var source = new RestoreFixture(home.resolve("source"), RawFormat.V2)) {
      source.rawPut(KEY, "value", 0);
      source.run(Exit.OK, "log", "start", "--storage", home + "/log", "--flush-interval", "1h");
      source.run(Exit.OK, "backup", "full", "--storage", home + "/full");
      source.run(Exit.OK, "log", "flush");
      source.run(Exit.OK, "log", "pause");
      long inGap = source.timestamp();
      source.run(Exit.OK, "log", "resume");
      source.run(Exit.OK, "log", "flush");
      assertThat(source.destroyRange(KEY, "r\0\0\0b")).isEmpty();
      source.run(Exit.OK, "log", "flush");
      source.run(Exit.OK, "log", "stop");
      return inGap;
    }
  }
}
