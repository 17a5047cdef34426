package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs the suites. Every system gets a new cluster and the whole machine. Comparisons run in
/// rounds, and the order of the systems is reversed from one round to the next.
@Command(name = "benchmarks/compare/run", mixinStandardHelpOptions = true, sortOptions = false)
public final class Compare implements Callable<Integer> {
  enum Suite {
    YCSB,
    RAW,
    SUSTAINED,
    LARGE,
    OVERLOAD
  }

  private interface Turn {
    void run(Processes processes) throws IOException, InterruptedException;
  }

  @Option(
      names = "--suite",
      required = true,
      split = ",",
      description = "ycsb and raw compare; sustained, large and overload measure Cairn alone.")
  private List<Suite> suites = List.of();

  @Option(names = "--etcd", description = "The etcd server, for ycsb and raw.")
  private @Nullable Path etcd;

  @Option(names = "--go-ycsb", description = "The go-ycsb program, for ycsb.")
  private @Nullable Path goYcsb;

  @Option(names = "--rounds", description = "Rounds of ycsb and raw. Default: 3.")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      description = "Length of a measurement, except in ycsb. Default: 200 in sustained, else 20.")
  private @Nullable Integer seconds;

  @Option(
      names = "--warm-up",
      description = "Seconds before a measurement; twice that on a new cluster. Default: 5.")
  private int warmUpSeconds = 5;

  @Option(
      names = "--keys",
      description =
          "Default: 2,300,000 in sustained, ten times the memory limit in large, else 100,000.")
  private @Nullable Integer keys;

  @Option(
      names = "--memory-limit",
      description = "Each store's memory-usage-limit in MiB. Default: 544 in large, else 2048.")
  private @Nullable Integer memoryLimitMib;

  @Option(names = "--svg", description = "Where to draw ycsb and raw. Default: compare.svg.")
  private Path svg = Path.of("compare.svg");

  @Option(
      names = "--server-launcher",
      description = "Runs PD and the stores from another build, under this build's load.")
  private @Nullable Path serverLauncher;

  @Option(names = "--cairn", hidden = true)
  private Path cairn = Path.of("");

  @Option(names = "--rheakv-class-path", hidden = true)
  private String rheaClassPath = "";

  @Option(names = "--work", hidden = true)
  private Path work = Path.of("");

  private final Results results = new Results();

  private Compare() {}

  public static void main(String[] args) {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() ->
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    System.exit(
        new CommandLine(new Compare()).setCaseInsensitiveEnumValuesAllowed(true).execute(args));
  }

  @Override
  public Integer call() throws InterruptedException {
    var problem = validate();
    if (problem != null) {
      System.err.println(problem);
      return CommandLine.ExitCode.USAGE;
    }
    try {
      try {
        for (var suite : suites) {
          run(suite);
        }
      } finally {
        printComparison();
      }
      return CommandLine.ExitCode.OK;
    } catch (IOException failure) {
      System.err.println(failure.getMessage());
      return CommandLine.ExitCode.SOFTWARE;
    }
  }

  private void run(Suite suite) throws IOException, InterruptedException {
    var settings = settings(suite);
    var peers = new PeerClusters(absolute(etcd), rheaClassPath);
    switch (suite) {
      case YCSB -> {
        var ycsb = new YcsbSuite(absolute(goYcsb), settings, peers, results);
        alternate(List.of(ycsb::runCairn, ycsb::runEtcd));
      }
      case RAW -> {
        var raw = new RawSuite(settings, peers, results);
        alternate(List.of(raw::runCairn, raw::runEtcd, raw::runRhea));
      }
      case SUSTAINED -> take(new SustainedSuite(settings)::run);
      case LARGE -> take(new LargeSuite(settings)::run);
      case OVERLOAD -> take(new OverloadSuite(settings)::run);
    }
  }

  private Settings settings(Suite suite) {
    int limit =
        Objects.requireNonNullElse(
            memoryLimitMib, suite == Suite.LARGE ? LargeSuite.MEMORY_LIMIT_MIB : 2048);
    int defaultKeys =
        switch (suite) {
          case SUSTAINED -> 2_300_000;
          case LARGE -> LargeSuite.keysFor(limit);
          case YCSB, RAW, OVERLOAD -> 100_000;
        };
    return new Settings(
        absolute(cairn),
        absolute(Objects.requireNonNullElse(serverLauncher, cairn)),
        limit,
        Objects.requireNonNullElse(keys, defaultKeys),
        warmUpSeconds,
        Objects.requireNonNullElse(seconds, suite == Suite.SUSTAINED ? 200 : 20));
  }

  private static String absolute(@Nullable Path path) {
    return path == null ? "" : path.toAbsolutePath().toString();
  }

  private void alternate(List<Turn> turns) throws IOException, InterruptedException {
    for (int round = 0; round < rounds; round++) {
      for (var turn : round % 2 == 0 ? turns : turns.reversed()) {
        take(turn);
      }
    }
  }

  private void take(Turn turn) throws IOException, InterruptedException {
    try (var processes = new Processes(work)) {
      turn.run(processes);
    }
  }

  private void printComparison() throws IOException, InterruptedException {
    if (results.byWorkload().isEmpty()) {
      return;
    }
    System.out.print("\n" + results.table());
    take(processes -> {
      var version = processes.run(command(absolute(etcd), "--version")).lines().findFirst();
      System.out.printf(
          "%n%s; %d cores; medians of %d rounds%n",
          version.orElse("etcd"), Runtime.getRuntime().availableProcessors(), rounds);
    });
    Files.writeString(svg, BarChart.svg(results));
  }

  private @Nullable String validate() {
    if ((suites.contains(Suite.YCSB) || suites.contains(Suite.RAW)) && !isProgram(etcd)) {
      return "the suites ycsb and raw need --etcd with the path of that program";
    }
    if (suites.contains(Suite.YCSB) && !isProgram(goYcsb)) {
      return "the suite ycsb needs --go-ycsb with the path of that program";
    }
    if (serverLauncher != null && !isProgram(serverLauncher)) {
      return "--server-launcher " + serverLauncher + " is not a program";
    }
    if (keys != null && keys < 1000) {
      return "--keys must be at least 1000";
    }
    return rounds < 1 || warmUpSeconds < 1 || (seconds != null && seconds < 1)
        ? "--rounds, --warm-up and --seconds must be at least 1"
        : null;
  }

  private static boolean isProgram(@Nullable Path path) {
    return path != null && Files.isRegularFile(path) && Files.isExecutable(path);
  }
}
