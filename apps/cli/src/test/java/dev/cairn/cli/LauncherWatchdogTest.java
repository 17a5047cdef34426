package dev.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The launcher's watchdog, with a script in place of Java.
@Tag("full")
@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LauncherWatchdogTest {
  /// Sends heartbeats, and runs each line of its input between two of them.
  private static final String JAVA =
      """
      [[ $* != *StoreJvmOptions* ]] || exit 0
      [[ $* =~ -Dcairn.watchdog=([^ ]+) ]] && pipe=${BASH_REMATCH[1]} || pipe=/dev/null
      [[ -z $SLOW_START ]] || { echo $$; read -r; }
      echo >"$pipe"
      [[ -n $SLOW_START ]] || echo $$
      while read -r -t 0.2 command || (($? > 128)); do
        eval "$command"
        echo >"$pipe"
      done
      """;

  private static final String STORE = "exec ./cairn store";
  private static final int KILLED = 137;

  private final List<Store> stores = new ArrayList<>();
  private ScriptSandbox box;

  private record Store(Process shell, ProcessHandle java) {
    void send(String line) throws IOException {
      shell.outputWriter(UTF_8).append(line).append('\n').flush();
    }

    String nextLine() throws IOException {
      return shell.inputReader(UTF_8).readLine();
    }

    ProcessHandle watchdog() {
      return java.children().findAny().orElseThrow();
    }
  }

  @BeforeEach
  void install(@TempDir Path dir) throws IOException {
    box = new ScriptSandbox(dir);
    box.script("cairn", ScriptSandbox.source("cairn"));
    box.write("lib/cairn.jar", "");
    box.script("jdk/bin/java", JAVA);
    box.write("jdk/release", "JAVA_VERSION=\"25\"\n");
    box.set("JAVA_HOME", box.path("jdk").toString());
    box.set("CAIRN_WATCHDOG", "on");
  }

  @AfterEach
  void stop() {
    for (var store : stores) {
      store.java.descendants().forEach(ProcessHandle::destroyForcibly);
      store.java.destroyForcibly();
    }
  }

  @Test
  void aStoreThatIsNotFrozenOrHasNoWatchdogSurvives() throws IOException, InterruptedException {
    var idle = start(STORE);
    var starting = start("SLOW_START=1 " + STORE);
    var collecting = start(STORE);
    var paused = start(STORE);
    var unwatched = start("unset CAIRN_WATCHDOG; " + STORE);
    collecting.send("until read -t 0; do :; done");
    signal("STOP", paused.watchdog());
    signal("STOP", paused.java);
    signal("STOP", unwatched.java);

    // Together, these take twice the watchdog's timeout.
    var stopped = start(STORE);
    signal("STOP", stopped.java);
    assertKilled(stopped);
    var deadlocked = start(STORE);
    deadlocked.send("read -r");
    assertKilled(deadlocked);

    // The watchdog resumes first, and finds no heartbeat.
    signal("CONT", paused.watchdog());
    signal("CONT", paused.java);
    signal("CONT", unwatched.java);
    for (var store : List.of(idle, starting, collecting, paused, unwatched)) {
      store.send("\necho alive");
      assertThat(store.nextLine()).isEqualTo("alive");
    }
  }

  @Test
  void aStoreWhoseSupervisorHasExitedIsNotKilled() throws IOException, InterruptedException {
    var store = start("./cairn store <&0 & wait");
    store.java.parent().orElseThrow().destroyForcibly();
    signal("STOP", store.java);

    assertThat(store.nextLine()).contains("is frozen", "It was not killed");
    assertThat(store.java.isAlive()).isTrue();
  }

  @Test
  void theWatchdogHoldsNoFileOfItsStoreAndEndsWithIt() throws IOException, InterruptedException {
    var store = start("exec 9>lock; flock 9; " + STORE);
    store.send("exec 9>&-");
    box.succeeds("-c", "flock lock bash -c :");

    store.send("exit");

    assertThat(store.nextLine()).isNull();
  }

  @Test
  void aWrongValueIsNamed() throws IOException, InterruptedException {
    box.set("CAIRN_WATCHDOG", "yes");
    assertThat(box.fails("cairn", "store")).contains("must be on or off, but is 'yes'");
  }

  /// The pipe keeps the output open for the watchdog after the store has ended.
  private Store start(String command) throws IOException {
    var shell = box.start("-c", "(%s) 2>&1 | cat; exit $PIPESTATUS".formatted(command));
    long pid = Long.parseLong(shell.inputReader(UTF_8).readLine());
    stores.add(new Store(shell, ProcessHandle.of(pid).orElseThrow()));
    return stores.getLast();
  }

  private void signal(String name, ProcessHandle process) throws IOException, InterruptedException {
    box.succeeds("-c", "kill -%s %d".formatted(name, process.pid()));
  }

  private static void assertKilled(Store store) throws IOException, InterruptedException {
    assertThat(store.nextLine()).contains("process " + store.java.pid(), "frozen", "was killed");
    assertThat(store.shell.waitFor()).isEqualTo(KILLED);
  }
}
