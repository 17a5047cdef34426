package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Commands;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The options of all benchmarks in this package.
final class Settings {
  private static final int MIN_KEYS = 1000;

  private final IntUnaryOperator defaultKeys;

  @Option(
      names = "--keys",
      description =
          "Default: 2,300,000 in sustained, 300,000 in ycsb-sustained, 2 GiB of pairs in bulk and 256 MiB in br, 500,000 in scans, ten times the memory limit in large, else 100,000.",
      converter = KeyCount.class)
  private @Nullable Integer keys;

  @Option(
      names = "--seconds",
      converter = Benchmark.Positive.class,
      description = "Length of a measurement, except where the keys decide it.")
  private int seconds;

  @Option(
      names = "--warm-up",
      converter = Benchmark.Positive.class,
      description = "Seconds before a timed measurement; twice that on a new cluster.")
  private int warmUpSeconds = 5;

  @Option(
      names = "--memory-limit",
      converter = Benchmark.Positive.class,
      description = "Each store's memory-usage-limit in MiB.")
  private int memoryLimitMib;

  @Option(
      names = "--server-launcher",
      converter = Benchmark.Executable.class,
      description = "Runs PD and the stores from another build, under this build's load.")
  private String serverLauncher = Commands.LAUNCHER;

  Settings() {
    this(20, 2048, _ -> 100_000);
  }

  /// Sets the defaults. `defaultKeys` is a function of the memory limit.
  Settings(int seconds, int memoryLimitMib, IntUnaryOperator defaultKeys) {
    this.seconds = seconds;
    this.memoryLimitMib = memoryLimitMib;
    this.defaultKeys = defaultKeys;
  }

  int keys() {
    return keys == null ? defaultKeys.applyAsInt(memoryLimitMib) : keys;
  }

  int seconds() {
    return seconds;
  }

  int memoryLimitMib() {
    return memoryLimitMib;
  }

  int warmUpSeconds() {
    return warmUpSeconds;
  }

  /// The warm-up of the first measurement on a cluster, whose code is not compiled yet.
  int firstWarmUpSeconds() {
    return 2 * warmUpSeconds;
  }

  String serverLauncher() {
    return serverLauncher;
  }

  /// Starts PD and three stores, and waits until the first Region has three replicas.
  CairnCluster startCluster(Workspace workspace, String storeFlags)
      throws IOException, InterruptedException {
    return startCluster(workspace, serverLauncher, storeFlags);
  }

  CairnCluster startCluster(Workspace workspace, String launcher, String storeFlags)
      throws IOException, InterruptedException {
    var cluster = new CairnCluster(workspace, launcher);
    cluster.startPd(1, "");
    cluster.startStores(
        3,
        "--set memory-usage-limit=%dMiB %s".formatted(memoryLimitMib, storeFlags),
        Map.of("CAIRN_JAVA_OPTS", PauseLog.JVM_OPTION));
    cluster.awaitSettled();
    return cluster;
  }

  static final class KeyCount implements CommandLine.ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      int count = new Benchmark.Positive().convert(text);
      if (count < MIN_KEYS) {
        throw new CommandLine.TypeConversionException("must be at least " + MIN_KEYS);
      }
      return count;
    }
  }
}
