package dev.cairn.benchmarks.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The server processes of one cluster, with their directory, and the commands run against them.
final class Processes implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration COMMAND_TIMEOUT = Duration.ofHours(1);
  private static final long SAMPLE_MILLIS = 250;
  private static final int TAIL_LINES = 30;

  private final Path directory;
  private final Map<String, Process> servers = new LinkedHashMap<>();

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
    start(name, command, Map.of());
  }

  void start(String name, List<String> command, Map<String, String> environment)
      throws IOException {
    var builder = builder(name, command);
    builder.environment().putAll(environment);
    servers.put(name, builder.start());
  }

  private ProcessBuilder builder(String name, List<String> command) {
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log(name).toFile());
  }

  Path directory() {
    return directory;
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  /// Waits until a server has printed `text`.
  void awaitOutput(String name, String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!Files.readString(log(name)).contains(text)) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(name + " did not start:\n" + tail(name));
      }
      checkAlive();
      Thread.sleep(100);
    }
  }

  private void checkAlive() throws IOException {
    for (var server : servers.entrySet()) {
      if (!server.getValue().isAlive()) {
        throw new IOException(server.getKey() + " has exited:\n" + tail(server.getKey()));
      }
    }
  }

  private String tail(String name) throws IOException {
    var lines = Files.readAllLines(log(name), StandardCharsets.ISO_8859_1);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
  }

  /// Runs a command to its end and returns its output. Throws if it or a server has failed.
  String run(List<String> command) throws IOException, InterruptedException {
    if (!execute(command, new Usage())) {
      throw new IOException(String.join(" ", command) + " failed:\n" + tail("command"));
    }
    return output();
  }

  /// Runs a load, samples into `usage` meanwhile, and returns its output. Its exit status is
  /// ignored, since a run without any success is a result too.
  String measure(List<String> command, Usage usage) throws IOException, InterruptedException {
    execute(command, usage);
    return output();
  }

  private String output() throws IOException {
    return Files.readString(log("command"), StandardCharsets.ISO_8859_1);
  }

  private boolean execute(List<String> command, Usage usage)
      throws IOException, InterruptedException {
    var process = builder("command", command).start();
    try {
      long deadline = System.nanoTime() + COMMAND_TIMEOUT.toNanos();
      do {
        checkAlive();
        usage.add(new Usage.Sample(System.currentTimeMillis(), cpu(), memoryMib("VmRSS")));
      } while (!process.waitFor(SAMPLE_MILLIS, TimeUnit.MILLISECONDS)
          && System.nanoTime() - deadline < 0);
      checkAlive();
      return !process.isAlive() && process.exitValue() == 0;
    } finally {
      process.destroyForcibly();
    }
  }

  /// Confines all threads of the servers to the first `cores` cores.
  void confineServers(int cores) throws IOException, InterruptedException {
    for (var server : servers.values()) {
      run(command("taskset", "-a -c -p 0-%d %d".formatted(cores - 1, server.pid())));
    }
  }

  /// The CPU time that all servers have used so far.
  Duration cpu() {
    return servers.values().stream()
        .map(server -> server.info().totalCpuDuration().orElse(Duration.ZERO))
        .reduce(Duration.ZERO, Duration::plus);
  }

  /// A field of `/proc/PID/status` by server: `VmRSS` is the resident memory, `VmHWM` its peak.
  Map<String, Long> memoryMib(String field) throws IOException {
    var sizes = new LinkedHashMap<String, Long>();
    for (var server : servers.entrySet()) {
      for (var line : Files.readAllLines(Path.of("/proc/" + server.getValue().pid(), "status"))) {
        if (line.startsWith(field + ":")) {
          sizes.put(server.getKey(), Long.parseLong(line.replaceAll("\\D", "")) / 1024);
        }
      }
    }
    return sizes;
  }

  @Override
  public void close() throws IOException {
    servers.values().forEach(Process::destroyForcibly);
    servers.values().forEach(server -> server.onExit().join());
    try (var files = Files.walk(directory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
