package dev.cairn.benchmarks.overload;

import static dev.cairn.benchmarks.harness.Commands.command;
import static java.util.stream.Collectors.joining;

import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Commands;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Measures goodput, the rate of calls that succeed within their deadline, in each [Scenario]. Both
/// the servers and cairn-client are those of [Commands#LAUNCHER].
///
/// The servers have half of the cores and the load generator has the others, so that a busier
/// generator takes no CPU from the servers.
@Command(name = "overload", description = "Goodput in bursts, with many callers and on hot keys.")
public final class OverloadBenchmark extends Benchmark {
  private static final int CORES = Runtime.getRuntime().availableProcessors();
  private static final int COLD_CALLERS = 128;
  private static final List<Integer> TRANSFER_CALLERS = List.of(32, 256, 2048);

  /// As in the README's Go program.
  private static final int GO_STORE_LIMIT = 256;

  private static final Pattern RATE = Pattern.compile("(?m)^phase: \\d+ callers: ([\\d.]+)/s");
  private static final Duration GENERATOR_TIMEOUT = Duration.ofHours(1);

  private final Map<String, List<Double>> results = new LinkedHashMap<>();

  @Option(names = "--scenarios", split = ",", description = "Any of ${COMPLETION-CANDIDATES}.")
  private List<Scenario> scenarios = List.of(Scenario.values());

  @Option(names = "--rounds", converter = Positive.class, description = "Each has new clusters.")
  private int rounds = 1;

  @Mixin private final LoadOptions options = new LoadOptions();

  @Option(
      names = "--server-launcher",
      converter = Executable.class,
      description = "Runs PD and the stores from another build than the client.")
  private String serverLauncher = Commands.LAUNCHER;

  @Override
  protected void run() throws IOException, InterruptedException {
    if (CORES < 2) {
      throw new IOException("the servers and the load generator need a core each");
    }
    for (int round = 1; round <= rounds; round++) {
      for (var group : Scenario.Group.values()) {
        var chosen =
            scenarios.stream().filter(each -> each.group == group).distinct().sorted().toList();
        if (!chosen.isEmpty()) {
          System.out.printf("round %d: %s%n", round, chosen);
          try (var workspace = new Workspace()) {
            measure(workspace, group, chosen);
          }
        }
      }
    }
    System.out.printf(
        "%nmedians, with the servers on %d core(s): %s%n", CORES / 2, options.toArguments());
    results.forEach((name, values) ->
        System.out.printf(
            "  %-60s %,9.1f of %s%n",
            name, Figure.median(values), values.stream().map("%.1f"::formatted).toList()));
  }

  private void measure(Workspace workspace, Scenario.Group group, List<Scenario> chosen)
      throws IOException, InterruptedException {
    switch (group) {
      case JAVA -> measureJava(workspace, "", chosen);
      case LIMITED_REPLICATION ->
          measureJava(workspace, "--set replication.max-bandwidth=1MiB", chosen);
      case GO -> measureGo(workspace, chosen);
    }
  }

  private void measureJava(Workspace workspace, String storeFlags, List<Scenario> chosen)
      throws IOException, InterruptedException {
    var cluster = startCluster(workspace, storeFlags);
    var arguments =
        "-Xms3g -Xmx3g -XX:+UseParallelGC -XX:+ExitOnOutOfMemoryError %s --pd %s %s %s"
            .formatted(
                OverloadLoad.class.getName(),
                cluster.pd(),
                options.toArguments(),
                chosen.stream().map(Scenario::toString).collect(joining(" ")));
    var output = generate(workspace, Commands.jvm(Commands.launcherClassPath(), arguments));
    Figure.findAll(output).forEach(this::add);
    System.out.printf("  peak resident memory of the stores: %s MiB%n", cluster.peakResidentMib());
  }

  private void measureGo(Workspace workspace, List<Scenario> chosen)
      throws IOException, InterruptedException {
    var program = workspace.buildGo("overload");
    var flags =
        "-pd %s -clients %d -deadline %ds"
            .formatted(startCluster(workspace, "").pd(), options.clients, options.deadlineSeconds);
    var go = command(program, flags);
    var limited = command(program, flags + " -store-limit " + GO_STORE_LIMIT);
    for (var scenario : chosen) {
      var figures =
          switch (scenario) {
            case GO_COLD -> goCold(workspace, go);
            case GO_TRANSFER -> goCrowd(workspace, go, "transfer", TRANSFER_CALLERS);
            case GO_TRANSFER_LIMITED -> goCrowd(workspace, limited, "transfer", TRANSFER_CALLERS);
            case GO_LOCKED -> goCrowd(workspace, go, "locked", List.of(1, 8, 64));
            case GO_LOCKED_FAIR -> goCrowd(workspace, go, "locked-fair", List.of(1, 8, 64));
            default -> throw new IllegalArgumentException(scenario + " is not a scenario of Go");
          };
      for (var figure : figures) {
        System.out.println("  " + figure.in(scenario).toLine());
        add(figure.in(scenario));
      }
    }
  }

  private List<Figure> goCold(Workspace workspace, List<String> go) throws IOException {
    var command = new ArrayList<>(go);
    for (int seconds : List.of(options.seconds * 3 / 2, options.warmUpSeconds, options.seconds)) {
      command.add(COLD_CALLERS + ":" + seconds);
    }
    var rates = rates(generate(workspace, command));
    return List.of(
        new Figure("cold, per second", rates.getFirst()),
        new Figure("warm, per second", rates.getLast()),
        new Figure("% of the warm rate", Figure.percent(rates.getFirst(), rates.getLast())));
  }

  private List<Figure> goCrowd(
      Workspace workspace, List<String> go, String kind, List<Integer> sizes) throws IOException {
    var command = new ArrayList<>(go);
    command.addAll(List.of("-kind", kind, sizes.get(1) + ":" + options.warmUpSeconds));
    sizes.forEach(size -> command.add(size + ":" + options.seconds));
    var rates = rates(generate(workspace, command));
    return Figure.ofCrowds(sizes, rates.subList(1, rates.size()));
  }

  private static List<Double> rates(String output) {
    return RATE.matcher(output).results().map(rate -> Double.valueOf(rate.group(1))).toList();
  }

  private void add(Figure figure) {
    results.computeIfAbsent(figure.name(), _ -> new ArrayList<>()).add(figure.value());
  }

  private CairnCluster startCluster(Workspace workspace, String storeFlags)
      throws IOException, InterruptedException {
    var cluster = new CairnCluster(workspace, serverLauncher);
    cluster.startPd(1, "");
    cluster.startStores(3, "--set memory-usage-limit=2GiB " + storeFlags, Map.of());
    cluster.awaitSettled();
    // The load would cause this split at some time. Transfers then commit in two phases instead of
    // one, so rates from before and after it cannot be compared.
    cluster.run("ctl split --txn b");
    for (var server : workspace.servers()) {
      workspace.run(command("taskset", "-a -c -p 0-%d %d".formatted(CORES / 2 - 1, server.pid())));
    }
    return cluster;
  }

  /// Runs a load generator on its cores, shows its progress, and returns its output.
  private static String generate(Workspace workspace, List<String> generator) throws IOException {
    var pinned = command("taskset", "-c %d-%d".formatted(CORES / 2, CORES - 1));
    pinned.addAll(generator);
    var program = workspace.start(pinned);
    long start = System.nanoTime();
    int shown = 0;
    boolean hasEnded;
    do {
      if (System.nanoTime() - start > GENERATOR_TIMEOUT.toNanos()) {
        throw program.failureWithLog("did not end within an hour");
      }
      hasEnded = program.exitsWithin(Duration.ofSeconds(2));
      var output = program.output();
      int end = output.lastIndexOf('\n') + 1;
      output
          .substring(shown, end)
          .lines()
          .filter(line -> line.startsWith("phase: ") || line.startsWith("figure: "))
          .forEach(line -> System.out.println("  " + line));
      shown = end;
    } while (!hasEnded);
    return workspace.finish(program);
  }
}
