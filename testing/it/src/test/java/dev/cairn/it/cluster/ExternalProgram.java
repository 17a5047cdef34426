package dev.cairn.it.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Runs a third-party program in a temporary directory that is deleted on close.
public final class ExternalProgram implements AutoCloseable {
  private final String name;
  private final Path home;
  private final Process process;

  private ExternalProgram(String name, Path home, Process process) {
    this.name = name;
    this.home = home;
    this.process = process;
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
    try {
      var process =
          new ProcessBuilder(line)
              .redirectErrorStream(true)
              .redirectOutput(Redirect.to(home.resolve("log").toFile()))
              .start();
      ProcessReaper.watch(process);
      return new ExternalProgram(line[0], home, process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts a command line with a temporary directory for its output.
  public static ExternalProgram start(String... line) {
    return start(home("program"), line);
  }

  /// Whether the program has ended.
  public boolean hasExited() {
    return !process.isAlive();
  }

  /// Sends SIGTERM.
  public void terminate() {
    process.destroy();
  }

  /// Its standard output and error so far.
  public String output() {
    try {
      return new String(Files.readAllBytes(home.resolve("log")), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Waits for the exit code 0, and returns the output.
  public String awaitSuccess(Duration timeout) {
    RealCluster.awaiting(name + " exits").atMost(timeout).until(this::hasExited);
    if (process.exitValue() != 0) {
      throw new AssertionError(name + " exited with " + process.exitValue() + ":\n" + output());
    }
    return output();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    try {
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        throw new IllegalStateException(name + " did not exit");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + name + " ends", e);
    }
    Member.deleteTree(home);
  }
}
