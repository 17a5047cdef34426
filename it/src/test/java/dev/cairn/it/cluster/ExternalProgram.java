package dev.cairn.it.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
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

  boolean hasExited() {
    return !process.isAlive();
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
