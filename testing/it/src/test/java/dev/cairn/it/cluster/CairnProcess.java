package dev.cairn.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs one `cairn` command line as a restartable child process. The output of all runs is appended
/// to one log file.
///
/// Not thread-safe.
public final class CairnProcess implements AutoCloseable {
  private static final String MAIN_CLASS = "dev.cairn.cli.Main";
  private static final List<String> TEST_LIBRARIES =
      List.of(
          "/org/tikv/",
          "/org/junit/",
          "/org/apache/maven/",
          "/org/assertj/",
          "/org/awaitility/",
          "/io/opentelemetry/proto/");
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
  private static final long LOG_TAIL_BYTES = 64L << 10;

  private final String name;
  private final List<String> arguments;
  private final Path log;
  private final List<String> jvmOptions;
  private final Map<String, String> environment = new HashMap<>();
  private String classPath = classPath();
  private List<String> launcher = List.of();
  private @Nullable Process process;

  /// Creates the process without starting it.
  ///
  /// @param name used in failure messages
  /// @param arguments the arguments after `cairn`
  public CairnProcess(String name, Path log, List<String> arguments) {
    this(name, log, List.of("-Xmx256m"), arguments);
  }

  /// Creates the process with custom JVM options.
  public CairnProcess(String name, Path log, List<String> jvmOptions, List<String> arguments) {
    this.name = name;
    this.log = log;
    this.jvmOptions = List.copyOf(jvmOptions);
    this.arguments = List.copyOf(arguments);
  }

  /// An unstarted copy with different JVM options.
  CairnProcess withJvm(List<String> options) {
    return new CairnProcess(name, log, options, arguments);
  }

  /// The name used in failure messages.
  public String name() {
    return name;
  }

  /// Runs another build of Cairn from the next start on.
  public void useClassPath(String other) {
    classPath = other;
  }

  /// Adds environment variables from the next start on.
  public void addEnvironment(Map<String, String> variables) {
    environment.putAll(variables);
  }

  /// Starts the JVM through this command from the next start on. The command must replace itself
  /// with the JVM, so that signals reach it.
  public void launchWith(List<String> command) {
    launcher = List.copyOf(command);
  }

  /// Runs this build again from the next start on.
  public void useCurrentBuild() {
    classPath = classPath();
  }

  /// Starts the process, which must not be running.
  public void start() {
    if (isAlive()) {
      throw new IllegalStateException(name + " is alive already");
    }
    try {
      Files.createDirectories(log.toAbsolutePath().getParent());
      var builder =
          new ProcessBuilder(commandLine())
              .redirectErrorStream(true)
              .redirectInput(Redirect.from(new File("/dev/null")))
              .redirectOutput(Redirect.appendTo(log.toFile()));
      // Same settings as the launcher.
      builder.environment().putIfAbsent("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1");
      builder.environment().putIfAbsent("MALLOC_TOP_PAD_", "67108864");
      builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
      builder.environment().putIfAbsent("MALLOC_MMAP_THRESHOLD_", "262144");
      builder.environment().putAll(environment);
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ProcessReaper.watch(process);
  }

  /// Sends SIGKILL without waiting.
  public void sendKill() {
    running().destroyForcibly();
  }

  /// Sends SIGKILL and waits for the exit.
  public void kill() {
    sendKill();
    awaitExit(EXIT_TIMEOUT);
  }

  /// Sends SIGTERM, waits for the exit and returns the exit code.
  public int stop(Duration timeout) {
    running().destroy();
    return awaitExit(timeout);
  }

  /// Sends SIGSTOP. Its connections stay open.
  public void pause() {
    signal("STOP");
  }

  /// Sends SIGCONT.
  public void resume() {
    signal("CONT");
  }

  private void signal(String name) {
    try {
      var kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid())).inheritIO().start();
      if (kill.waitFor() != 0) {
        throw new AssertionError("kill -" + name + " of " + this.name + " failed");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while signalling " + this.name, e);
    }
  }

  /// Waits for the exit and returns the exit code.
  public int awaitExit(Duration timeout) {
    var exiting = running();
    try {
      if (!exiting.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new AssertionError(
            name + " is alive after " + timeout.toSeconds() + " s\n" + logTail(60));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + name + " ends", e);
    }
    return exiting.exitValue();
  }

  /// Whether the process is running.
  public boolean isAlive() {
    return process != null && process.isAlive();
  }

  /// The process id.
  public long pid() {
    return running().pid();
  }

  /// The output of all runs so far.
  public String output() {
    try {
      return Files.exists(log) ? Files.readString(log) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The last lines of the output.
  public String logTail(int lines) {
    if (!Files.exists(log)) {
      return "";
    }
    try (var file = new RandomAccessFile(log.toFile(), "r")) {
      var bytes = new byte[(int) Math.min(LOG_TAIL_BYTES, file.length())];
      file.seek(file.length() - bytes.length);
      file.readFully(bytes);
      var all = new String(bytes, UTF_8).lines().toList();
      return String.join("\n", all.subList(Math.max(0, all.size() - lines), all.size()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (process != null && process.isAlive()) {
      kill();
    }
  }

  private Process running() {
    if (process == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return process;
  }

  private List<String> commandLine() {
    var line = new ArrayList<>(launcher);
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.add("--enable-native-access=ALL-UNNAMED");
    line.add("--sun-misc-unsafe-memory-access=allow");
    // Several of these share a small machine with the test.
    line.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    line.add("-XX:ActiveProcessorCount=2");
    line.add("-Dio.netty.jfr.enabled=false");
    // A process with its own temporary directory starts without the cache: it is the training run,
    // or its test checks that the library that RocksDB unpacks there is removed.
    if (classPath.equals(classPath())
        && jvmOptions.stream().noneMatch(option -> option.startsWith("-Djava.io.tmpdir="))) {
      line.addAll(StartupCache.jvmOptions(classPath));
    }
    line.addAll(jvmOptions);
    line.addAll(List.of("-cp", classPath, MAIN_CLASS));
    line.addAll(arguments);
    if (!arguments.isEmpty() && arguments.getFirst().equals("store")) {
      // Before the test's own settings, which override them.
      line.addAll(line.size() - arguments.size() + 1, busyMachineSettings());
    }
    return line;
  }

  /// On a busy machine, a store's calls to PD would time out, or it would take its disk for slow
  /// and give up its leaders. The last release has no disk settings.
  private List<String> busyMachineSettings() {
    var settings = new ArrayList<>(List.of("--set", "pd.call-timeout=2m"));
    if (classPath.equals(classPath())) {
      settings.addAll(List.of("--set", "disk.slow-threshold=30s"));
      settings.addAll(List.of("--set", "disk.hang-threshold=2m"));
    }
    return settings;
  }

  /// This JVM's class path without test-only entries. The official client in particular must be
  /// absent, because it bundles its own etcd classes, among others.
  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> !isForTestsOnly(entry))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static boolean isForTestsOnly(String entry) {
    var path = entry.replace(File.separatorChar, '/');
    return path.endsWith("/it/target/test-classes")
        || path.endsWith("/it/target/classes")
        || TEST_LIBRARIES.stream().anyMatch(path::contains);
  }
}
