package dev.cairn.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The result of a command that has run to its end.
///
/// @param code the exit code
/// @param output standard output and standard error
public record Command(List<String> line, int code, String output) {
  /// Runs a program with this standard input.
  public static Command run(ProcessBuilder builder, String input) {
    try (var program = ExternalProgram.start(builder)) {
      // A program that reads nothing may have exited already.
      if (!input.isEmpty()) {
        program.send(input);
      }
      program.closeInput();
      return new Command(
          builder.command(), program.awaitExit(RealCluster.DEADLINE), program.output());
    }
  }

  /// Runs a command line with this standard input.
  public static Command run(List<String> line, String input) {
    return run(new ProcessBuilder(line), input);
  }

  /// Runs a command line whose arguments contain no spaces.
  public static Command run(String line) {
    return run(List.of(line.split(" ")), "");
  }

  /// Runs a client command of `cairn` in this JVM, which is far cheaper than starting one.
  public static Command cairn(List<String> arguments) {
    return cairn(arguments, "");
  }

  /// Like [#cairn(List)], with this standard input.
  public static Command cairn(List<String> arguments, String input) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    var in = new ByteArrayInputStream(input.getBytes(UTF_8));
    var console = new Console(writer, writer, in, new Console(writer, writer).bytes());
    int code =
        assertTimeoutPreemptively(
            RealCluster.DEADLINE.multipliedBy(2),
            () -> Main.run(console, arguments.toArray(String[]::new)),
            () -> arguments + ": " + output);
    return new Command(arguments, code, output.toString());
  }

  /// Runs `cairn` in its own JVM, for a test of its standard input, its log or its exit. The output
  /// stays in a new `*.log` file in `directory`.
  public static Command cairnProcess(Path directory, List<String> arguments) {
    var name = arguments.getFirst();
    try (var process =
        new CairnProcess(name, Files.createTempFile(directory, name, ".log"), arguments)) {
      process.start();
      return new Command(arguments, process.awaitExitOrShowThreads(), process.output());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Fails unless the exit code is 0.
  public void assertSuccess() {
    if (code != 0) {
      throw new AssertionError(String.join(" ", line) + " exited with " + code + ":\n" + output);
    }
  }

  /// The output of a command that must have succeeded.
  public String checkedOutput() {
    assertSuccess();
    return output;
  }
}
