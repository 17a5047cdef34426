package dev.cairn.it.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TestSize;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Runs one command in a process with the heap that the launcher gives it. Only the soak tier has
/// enough data for the larger heaps, so the full tier runs those commands in this JVM, which is far
/// cheaper.
///
/// @param name such as `raw scan`
/// @param directory gets the files of the last run
record LaunchedCommand(String name, Path directory) {
  private static final Path LAUNCHER = Path.of("../../cairn");
  private static final String SMALLEST_HEAP = "-Xmx256m";
  private static final Pattern HEAP =
      Pattern.compile("(?m)^ +(?<commands>[a-z |*]+)\\) memory=\\(.*(?<heap>-Xmx\\w+)");

  /// Its standard output.
  Path output() {
    return directory.resolve("output");
  }

  /// Its standard input.
  Path input() {
    return directory.resolve("input");
  }

  /// Runs it to a successful end, and returns the number of lines that it has printed.
  ///
  /// @param arguments separated by spaces
  long run(String arguments) throws IOException {
    return run(0, arguments);
  }

  long run(int exitCode, String arguments) throws IOException {
    var result =
        TestSize.IS_SOAK || heap().equals(SMALLEST_HEAP)
            ? runAsProcess(arguments)
            : runHere(arguments);
    assertThat(result.code()).as("%s: %s", result.line(), result.output()).isEqualTo(exitCode);
    try (var lines = Files.lines(output())) {
      return lines.count();
    }
  }

  private Command runAsProcess(String arguments) throws IOException {
    try (var process = start(arguments)) {
      int code = process.awaitExit(RealCluster.DEADLINE.multipliedBy(TestSize.of(2, 10)));
      return new Command(line(arguments), code, process.output());
    }
  }

  private Command runHere(String arguments) throws IOException {
    var errors = new StringWriter();
    try (var out = Files.newOutputStream(output());
        var text = new PrintWriter(out, true, UTF_8)) {
      var console = new Console(text, new PrintWriter(errors), InputStream.nullInputStream(), out);
      int code =
          assertTimeoutPreemptively(
              RealCluster.DEADLINE.multipliedBy(2),
              () -> Main.run(console, line(arguments).toArray(String[]::new)));
      return new Command(line(arguments), code, errors.toString());
    }
  }

  private List<String> line(String arguments) {
    return List.of((name + " " + arguments).split(" "));
  }

  CairnProcess start(String arguments) throws IOException {
    if (!Files.exists(input())) {
      Files.createFile(input());
    }
    var process =
        new CairnProcess(
            name,
            Files.createTempFile(directory, "command", ".log"),
            List.of(heap(), "-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr"),
            line(arguments));
    var redirect = "exec \"$@\" <'%s' >'%s'".formatted(input(), output());
    process.launchWith(List.of("sh", "-c", redirect, "sh"));
    process.start();
    return process;
  }

  private String heap() throws IOException {
    for (var cases = HEAP.matcher(Files.readString(LAUNCHER)); cases.find(); ) {
      var commands = List.of(cases.group("commands").split(" \\| "));
      if (commands.contains(name.replaceFirst(" .*", "")) || commands.contains("*")) {
        return cases.group("heap");
      }
    }
    throw new AssertionError(LAUNCHER + " has no default heap");
  }
}
