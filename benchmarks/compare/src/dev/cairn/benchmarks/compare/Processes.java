package dev.cairn.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The server processes of one cluster, with their directory, and the commands run against them.
final class Processes implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(15);

  private final Path directory;
  private final List<Process> servers = new ArrayList<>();

  Processes(Path parent) throws IOException {
    directory = Files.createTempDirectory(parent, "cluster");
  }

  /// A program with arguments that are split at spaces.
  static List<String> command(String program, String arguments) {
    var words = new ArrayList<>(List.of(program));
    words.addAll(List.of(arguments.split(" ")));
    return words;
  }

  /// Starts a server in the cluster's directory.
  void start(String name, List<String> command) throws IOException {
    servers.add(launch(name, command));
  }

  private Process launch(String name, List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log(name).toFile())
        .start();
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  /// Waits until a server has printed `text`.
  void awaitOutput(String name, String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!Files.readString(log(name)).contains(text)) {
      if (System.nanoTime() - deadline > 0 || !allAlive()) {
        throw new IOException(name + " did not start:\n" + Files.readString(log(name)));
      }
      Thread.sleep(100);
    }
  }

  /// Repeats a command until it succeeds.
  void awaitSuccess(List<String> command) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (true) {
      try {
        run(command);
        return;
      } catch (IOException failure) {
        if (System.nanoTime() - deadline > 0 || !allAlive()) {
          throw failure;
        }
        Thread.sleep(500);
      }
    }
  }

  private boolean allAlive() {
    return servers.stream().allMatch(Process::isAlive);
  }

  /// Runs a command to its end and returns its output. Throws if it or a server has failed.
  String run(List<String> command) throws IOException, InterruptedException {
    var process = launch("command", command);
    try {
      boolean ended = process.waitFor(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      var output = Files.readString(log("command"));
      if (!ended || process.exitValue() != 0 || !allAlive()) {
        throw new IOException(
            String.join(" ", command) + " failed, or a server exited:\n" + output);
      }
      return output;
    } finally {
      process.destroyForcibly();
    }
  }

  /// The CPU time that all servers have used so far.
  Duration cpu() {
    return servers.stream()
        .map(server -> server.info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  @Override
  public void close() throws IOException {
    servers.forEach(Process::destroyForcibly);
    servers.forEach(server -> server.onExit().join());
    try (var files = Files.walk(directory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
