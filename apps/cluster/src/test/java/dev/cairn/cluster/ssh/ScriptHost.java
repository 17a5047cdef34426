package dev.cairn.cluster.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.io.Resources;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/// Runs `control.sh` in a directory, with a shell script in place of the server. Files in the
/// server's directory control that script:
///
/// - while `slow` exists, it does not exit after SIGTERM;
/// - once `exit` exists, it deletes that file and exits with the code in it;
/// - it appends `start` and `term` to `events`.
final class ScriptHost {
  static final String SERVER =
      """
      #!/bin/sh
      case $* in *--config-check | *--print-config) exit 0 ;; esac
      trap 'stopping=1; echo term >>events' TERM
      data=$(cut -d ' ' -f 6- identity)
      mkdir -p "$data" && : >"$data/CAIRN"
      echo start >>events
      while [ -e identity ]; do
        [ ! -s exit ] || { read -r code <exit; rm exit; exit "$code"; }
        [ -z "$stopping" ] || [ -e slow ] || exit 0
        sleep 0.05
      done
      """;

  private final Path root;

  record Result(int status, String output) {}

  /// Skips the test if the programs of util-linux are missing.
  ScriptHost(Path root) throws IOException {
    this.root = root;
    for (var program : List.of("bash", "flock", "setsid", "sha256sum")) {
      assumeTrue(
          Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
              .anyMatch(directory -> Files.isExecutable(Path.of(directory, program))),
          program + " is not installed");
    }
    installCurrentScript();
    writeProgram(root.resolve("releases/r/cairn"), SERVER);
    // Shortens the script's waits of 5 seconds for a lock, and those of 3 seconds after a failure.
    replace("flock", "[ \"$1 $2\" != '--wait 5' ] || { shift 2; set -- --wait 0.5 \"$@\"; }");
    replace("sleep", "case $1 in 1 | 3) set -- 0.2 ;; esac");
  }

  /// Makes the two minutes before SIGKILL pass at once.
  void skipSleeps() throws IOException {
    replace("sleep", "[ \"$1\" != 1 ] || exit 0");
  }

  /// Runs `prelude` before each call of a program.
  private void replace(String program, String prelude) throws IOException {
    writeProgram(
        root.resolve("bin").resolve(program),
        "#!/bin/sh\n%s\nPATH=${PATH#*:} exec %s \"$@\"\n".formatted(prelude, program));
  }

  static void writeProgram(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  /// Installs a server of the kind `PD` or `STORE`, and returns its directory.
  Path install(String kind, String name) throws IOException {
    return install(kind, name, "data");
  }

  Path install(String kind, String name, String dataDir) throws IOException {
    var server = directory(name);
    Files.createDirectories(server.resolve("revisions/1"));
    Files.writeString(server.resolve("revisions/1/environment"), "");
    Files.writeString(server.resolve("revisions/1/release"), "r");
    Files.writeString(server.resolve("revision"), "revisions/1");
    Files.writeString(server.resolve("pd-flag"), "--pd=pd:2379");
    Files.writeString(server.resolve("identity"), kind + " " + name + " host:1 2  " + dataDir);
    return server;
  }

  /// Starts an installed server, and waits until the script has noticed its data.
  void start(String name) throws IOException {
    succeed("start", name);
    awaiting().until(() -> Files.exists(directory(name).resolve("has-data")));
    awaitEvents(name, "start");
  }

  /// Kills the supervisor of a running server, and nothing else.
  void killSupervisor(String name) throws IOException {
    var supervisor = process(name).parent().orElseThrow();
    supervisor.destroyForcibly();
    awaiting().until(() -> !process(name).parent().equals(Optional.of(supervisor)));
  }

  ProcessHandle process(String name) throws IOException {
    var pid = Files.readString(directory(name).resolve("pid")).strip();
    return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
  }

  /// Replaces the installed script as the command does, which leaves running supervisors alone.
  void installCurrentScript() throws IOException {
    var script = Resources.getResource(SshHosts.class, "control.sh");
    Files.deleteIfExists(root.resolve("control"));
    Files.writeString(root.resolve("control"), Resources.toString(script, UTF_8));
  }

  /// Starts a command, whose input stays open.
  Process launch(String... arguments) throws IOException {
    var line = new ArrayList<>(List.of("bash", root.resolve("control").toString()));
    line.addAll(List.of(arguments));
    var builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
    return builder.start();
  }

  Result run(String input, String... arguments) throws IOException {
    var process = launch(arguments);
    try (var in = process.getOutputStream()) {
      in.write(input.getBytes(UTF_8));
    }
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.onExit().join().exitValue(), output);
  }

  String succeed(String... arguments) throws IOException {
    var result = run("", arguments);
    assertThat(result.status()).as(result.output()).isZero();
    return result.output();
  }

  /// The state of a server, followed by the detail if there is one.
  String state(String name) throws IOException {
    return succeed("inspect")
        .lines()
        .map(line -> line.split("\t", -1))
        .filter(fields -> fields[1].contains(" " + name + " "))
        .map(fields -> (fields[2] + " " + fields[7]).strip())
        .findAny()
        .orElse("not installed");
  }

  void awaitState(String name, String start) {
    awaiting().untilAsserted(() -> assertThat(state(name)).startsWith(start));
  }

  List<String> events(String name) throws IOException {
    var file = directory(name).resolve("events");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  void awaitEvents(String name, String... events) {
    awaiting().untilAsserted(() -> assertThat(events(name)).containsExactly(events));
  }

  private Path directory(String name) {
    return root.resolve("servers").resolve(name);
  }

  static ConditionFactory awaiting() {
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50));
  }

  /// Ends all servers and their supervisors, without relying on the script.
  void stopAll() throws IOException {
    stopAll(root);
  }

  static void stopAll(Path root) throws IOException {
    try (var files = Files.walk(root, 3)) {
      for (var identity : files.filter(file -> file.endsWith("identity")).toList()) {
        Files.deleteIfExists(identity.resolveSibling("enabled"));
        Files.delete(identity);
        var lock = identity.resolveSibling("lock").toString();
        new ProcessBuilder("flock", "--wait", "60", lock, "true").start().onExit().join();
      }
    }
  }
}
