package dev.cairn.it.cluster;

import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.tools.process.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs one `cairn` command line on the class path of the tests, and kills it when they end.
///
/// Not thread-safe.
public final class CairnProcess extends ChildProcess {
  /// The JVM options, unless a test has others.
  public static final List<String> JVM_OPTIONS = List.of("-Xmx256m");

  private static final String MAIN_CLASS = "dev.cairn.cli.Main";
  private static final List<String> TEST_LIBRARIES =
      List.of(
          "/org/tikv/",
          "/org/junit/",
          "/org/apache/maven/",
          "/org/assertj/",
          "/org/springframework/",
          "/spring-boot-starter/target/",
          "/org/awaitility/",
          "/benchmarks/target/",
          "/milo-sdk-server/");

  private final List<String> arguments;
  private final Map<String, String> environment = new HashMap<>();
  private List<String> jvmOptions;
  private String classPath = classPath();
  private List<String> launcher = List.of();

  /// Null unless the server runs in this JVM.
  private @Nullable RaftTimingConfig inProcessPdTiming;

  /// Creates the process without starting it.
  ///
  /// @param name used in failure messages
  /// @param arguments the arguments after `cairn`
  public CairnProcess(String name, Path log, List<String> arguments) {
    this(name, log, JVM_OPTIONS, arguments);
  }

  /// Creates the process with custom JVM options.
  public CairnProcess(String name, Path log, List<String> jvmOptions, List<String> arguments) {
    super(name, log);
    this.jvmOptions = List.copyOf(jvmOptions);
    this.arguments = List.copyOf(arguments);
  }

  /// Replaces the JVM options from the next start on.
  public void useJvmOptions(List<String> options) {
    jvmOptions = List.copyOf(options);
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

  /// Runs this server as an [InProcessServer] from the next start on. Its JVM options, environment
  /// and class path then have no effect.
  public void runInProcess() {
    runInProcess(RaftTimingConfig.DEFAULT);
  }

  void runInProcess(RaftTimingConfig pdTiming) {
    inProcessPdTiming = pdTiming;
  }

  /// Waits for the start of a server in this JVM, and returns its `PdServer` or `StoreServer`.
  public <T extends AutoCloseable> T server(Class<T> type) {
    return type.cast(((InProcessServer) running()).awaitStart());
  }

  /// Runs this build again from the next start on.
  public void useCurrentBuild() {
    classPath = classPath();
  }

  @Override
  protected Process launch() throws IOException {
    if (inProcessPdTiming != null) {
      return InProcessServer.start(log(), cairnArguments(), inProcessPdTiming);
    }
    var builder = new ProcessBuilder(commandLine());
    // Same settings as the launcher.
    builder.environment().putIfAbsent("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1");
    builder.environment().putIfAbsent("MALLOC_TOP_PAD_", "67108864");
    builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
    builder.environment().putIfAbsent("MALLOC_MMAP_THRESHOLD_", "262144");
    builder.environment().putAll(environment);
    var process = startLogged(builder);
    ProcessReaper.watch(process);
    return process;
  }

  /// Waits for the exit and returns the exit code. If it does not come, the failure has the stack
  /// of every thread.
  public int awaitExitOrShowThreads() throws IOException {
    if (exitsWithin(RealCluster.DEADLINE)) {
      return awaitExit(RealCluster.DEADLINE);
    }
    throw failureWithLog("is alive after " + RealCluster.DEADLINE.toSeconds() + " s\n" + threads());
  }

  /// Includes virtual threads, which a dump after SIGQUIT lacks.
  private String threads() throws IOException {
    var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    var dump = Path.of(log() + ".threads").toAbsolutePath();
    var result =
        Command.run(List.of(jcmd, "" + pid(), "Thread.dump_to_file", "-overwrite", "" + dump), "");
    return Files.exists(dump) ? Files.readString(dump) : "no thread dump: " + result.output();
  }

  /// The command that a start runs, unless the server is in this JVM.
  public List<String> commandLine() {
    var line = new ArrayList<>(launcher);
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.add("--enable-native-access=ALL-UNNAMED");
    line.add("--sun-misc-unsafe-memory-access=allow");
    // Several of these share a small machine with the test.
    line.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    line.add("-XX:ActiveProcessorCount=2");
    line.addAll(List.of("-Dio.netty.jfr.enabled=false", "-XX:-UsePerfData"));
    // As in the launcher. Only Linux has this option, and may lack huge pages.
    line.addAll(List.of("-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages"));
    line.add("-Xlog:pagesize=off");
    // Below this size, loading classes causes no full collections.
    line.add("-XX:MetaspaceSize=128m");
    // The AOT cache's training verifies the classes, and so does the launcher.
    if (!hasJvmOption("-XX:AOTCacheOutput=")) {
      line.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
    }

    if (classPath.equals(classPath()) && !hasJvmOption("-XX:AOTCacheOutput=")) {
      // A test that sets the temporary directory checks that RocksDB's library is removed from it.
      line.addAll(StartupCache.jvmOptions(classPath, !hasJvmOption("-Djava.io.tmpdir=")));
    }
    line.addAll(jvmOptions);
    line.addAll(List.of("-cp", classPath, MAIN_CLASS));
    line.addAll(cairnArguments());
    return line;
  }

  private List<String> cairnArguments() {
    var line = new ArrayList<>(arguments);
    if (!arguments.isEmpty() && arguments.getFirst().equals("store")) {
      // Before the test's own settings, which override them.
      line.addAll(1, busyMachineSettings());
    }
    return line;
  }

  private boolean hasJvmOption(String prefix) {
    return jvmOptions.stream().anyMatch(option -> option.startsWith(prefix));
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
  /// absent, because it bundles its own etcd classes, among others. This build of Cairn and its
  /// libraries.
  public static String classPath() {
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
