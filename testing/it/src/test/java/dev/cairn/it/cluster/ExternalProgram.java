package dev.cairn.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.tools.process.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/// Runs a third-party program in a temporary directory that is deleted on close.
public final class ExternalProgram extends ChildProcess {
  private final Path home;
  private final ProcessBuilder builder;

  private ExternalProgram(Path home, ProcessBuilder builder) {
    super(builder.command().getFirst(), home.resolve("log"));
    this.home = home;
    this.builder = builder;
    // For a program that runs until this JVM exits.
    home.toFile().deleteOnExit();
    log().toFile().deleteOnExit();
  }

  /// Whether the program is on the `PATH`.
  public static boolean isInstalled(String program) {
    return find(program).isPresent();
  }

  /// The program's file on the `PATH`.
  public static Optional<Path> find(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Creates a temporary directory for a program.
  static Path home(String name) {
    try {
      return Files.createTempDirectory("cairn-it-" + name + '-');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts a command line. Its output goes to the file `log` in `home`.
  static ExternalProgram start(Path home, String... line) {
    return start(home, new ProcessBuilder(line));
  }

  /// Starts a command line with its own working directory or environment.
  public static ExternalProgram start(ProcessBuilder builder) {
    return start(home("program"), builder);
  }

  private static ExternalProgram start(Path home, ProcessBuilder builder) {
    var program = new ExternalProgram(home, builder);
    program.start();
    return program;
  }

  /// Starts a command line with a temporary directory for its output.
  public static ExternalProgram start(String... line) {
    return start(home("program"), line);
  }

  @Override
  protected Process launch() throws IOException {
    var process = builder.redirectErrorStream(true).redirectOutput(log().toFile()).start();
    ProcessReaper.watch(process);
    return process;
  }

  /// Writes to standard input and leaves it open.
  public void send(String text) {
    try {
      running().getOutputStream().write(text.getBytes(UTF_8));
      running().getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void closeInput() {
    try {
      running().getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Sends SIGTERM.
  public void terminate() {
    running().destroy();
  }

  /// Waits until the output contains `text`. Fails if the program exits without printing it.
  public void awaitOutput(String text) {
    RealCluster.awaiting("'" + text + "' from " + name())
        .until(() -> hasExited() || output().contains(text));
    assertThat(output()).contains(text);
  }

  /// Waits for the exit code 0, and returns the output.
  public String awaitSuccess(Duration timeout) {
    return new Command(builder.command(), awaitExit(timeout), output()).checkedOutput();
  }

  @Override
  public void close() {
    super.close();
    Member.deleteTree(home);
  }
}
