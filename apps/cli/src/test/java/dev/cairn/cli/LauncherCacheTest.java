package dev.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How the launcher finds the AOT cache and starts its trainer, with a Java that prints its
/// arguments.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LauncherCacheTest {
  /// A background trainer waits until the test reads the named pipe `trainer`.
  private static final String JAVA =
      """
      #!/bin/sh
      case "$*" in
        *StoreJvmOptions*) exit ;;
        *AotTrainer*) while [ "$1" != dev.cairn.cli.aot.AotTrainer ]; do shift; done ;;
        *) printf '%s\\n' "$@"; exit ;;
      esac
      if [ "$3" = now ]; then
        mkdir "$2" && touch "$2/store.aot" "$2/pd.aot" "$2/kv.aot" "$2/cairn.aot" && echo "$2"
      else
        { echo "$@"; env; } >../trainer
      fi
      """;

  private ScriptSandbox box;

  @BeforeEach
  void install(@TempDir Path dir) throws IOException {
    box = new ScriptSandbox(dir);
    box.script("cairn", ScriptSandbox.source("cairn"));
    box.write("lib/cairn.jar", "");
    box.executable("jdk/bin/java", JAVA);
    box.write("jdk/release", "JAVA_VERSION=\"25\"\n");
    box.write("jdk/lib/modules", "");
    box.set("JAVA_HOME", box.path("jdk").toString());
  }

  private String optimize() throws IOException, InterruptedException {
    return box.succeeds("cairn", "optimize").lines().toList().getLast();
  }

  @Test
  void eachCommandUsesItsFileOfTheCache() throws IOException, InterruptedException {
    var option = "\n-XX:AOTCache=" + optimize();
    box.set("CAIRN_AOT", "");
    assertThat(box.succeeds("cairn", "store"))
        .contains(option + "/store.aot\n")
        .doesNotContain("cairn: ");
    assertThat(box.succeeds("cairn", "pd")).contains(option + "/pd.aot\n");
    assertThat(box.succeeds("cairn", "playground")).contains(option + "/pd.aot\n");
    assertThat(box.succeeds("cairn", "raw")).contains(option + "/kv.aot\n");
    assertThat(box.succeeds("cairn", "ctl")).contains(option + "/cairn.aot\n");
    assertThat(optimize()).endsWith("is up to date");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lib/cairn.jar", "jdk/lib/modules"})
  void evenAnOlderFileOutdatesTheCache(String file) throws IOException, InterruptedException {
    optimize();
    assertThat(box.succeeds("cairn", "pd")).contains("AOTCache");
    Files.setLastModifiedTime(box.path(file), FileTime.fromMillis(0));
    assertThat(box.succeeds("cairn", "pd")).doesNotContain("AOTCache", "java.library.path");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"CAIRN_AOT=off", "CAIRN_JAVA_OPTS=-XX:+UseZGC", "JDK_JAVA_OPTIONS=-Xshare:off"})
  void aSettingRulesOutTheCache(String setting) throws IOException, InterruptedException {
    box.set("CAIRN_AOT", "");
    box.succeeds("-c", setting + " ./cairn pd");
    assertThat(box.path("aot")).doesNotExist();
    optimize();
    assertThat(box.succeeds("-c", setting + " ./cairn pd")).doesNotContain("AOTCache");
  }

  @Test
  void theTrainerGetsNoPipeSettingOrArgumentOfTheServer() throws IOException, InterruptedException {
    box.set("CAIRN_AOT", "");
    box.set("CAIRN_JAVA_OPTS", "-Dusers-own");
    box.set("JAVA_TOOL_OPTIONS", "-Dusers-own");
    var output =
        box.succeeds(
            "-c",
            "mkfifo trainer; { bash -c 'echo $$; exec ./cairn pd --config users-own' 2>&1 7>&1; } | cat");
    assertThat(output).containsOnlyOnce("cairn: ").contains("in the background (CAIRN_AOT=off");
    assertThat(box.succeeds("-c", "cat trainer"))
        .contains(" " + output.lines().findFirst().orElseThrow() + " ")
        .doesNotContain("users-own", "HOME=");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./cairn raw",
        "./cairn pd --help",
        "./cairn store -C a --config-check",
        "CAIRN_AOT=manual ./cairn pd"
      })
  void noTrainerStartsFor(String command) throws IOException, InterruptedException {
    box.set("CAIRN_AOT", "");
    assertThat(box.succeeds("-c", command)).doesNotContain("cairn: ");
    assertThat(box.path("aot")).doesNotExist();
  }

  @Test
  void afterThreeAttemptsOnlyOptimizeTriesAgain() throws IOException, InterruptedException {
    var cache = optimize();
    Files.move(Path.of(cache), Path.of(cache + ".attempt-3"));
    box.set("CAIRN_AOT", "");
    assertThat(box.succeeds("cairn", "pd")).contains("after three attempts").endsWith("Main\npd\n");
    assertThat(optimize()).isEqualTo(cache);
  }

  @Test
  void aServerStartsWhereNoCacheCanBeWritten() throws IOException, InterruptedException {
    // Permissions would not stop root.
    box.write("aot", "");
    box.set("CAIRN_AOT", "");
    assertThat(box.succeeds("cairn", "pd")).contains("aot is not writable").endsWith("Main\npd\n");
    assertThat(box.fails("cairn", "optimize")).contains("aot is not writable").hasLineCount(1);
  }

  @Test
  void badInputIsNamed() throws IOException, InterruptedException {
    assertThat(box.fails("cairn", "optimize", "all")).contains("no arguments, but got 'all'");
    box.set("CAIRN_AOT", "no");
    assertThat(box.fails("cairn", "pd")).contains("must be auto, manual or off, but is 'no'");
  }
}
