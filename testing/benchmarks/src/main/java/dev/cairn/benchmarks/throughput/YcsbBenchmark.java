package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// YCSB through go-ycsb: 64 threads, records with one field of 256 bytes, uniform requests and its
/// default connections. Cairn is used through the raw API, and on another cluster in transactions.
///
/// The drivers differ: TiKV's reads before each update, and etcd's stores values as JSON.
@Command(name = "ycsb", description = "YCSB against etcd.")
public final class YcsbBenchmark extends Comparison {
  private static final Pattern SUMMARY =
      Pattern.compile("(?m)^(\\w+) +- Takes\\(s\\): [\\d.]+, Count: (\\d+),");
  private static final Pattern ELAPSED =
      Pattern.compile("Run finished, takes (?:(\\d+)m(?!s))?([\\d.]+)(m?s)");

  /// The etcd driver takes the number of all keys after the start key for the number returned, and
  /// so reports nearly every scan that etcd has answered as an error. These count as successes.
  private static final Pattern ANSWERED_SCAN =
      Pattern.compile("unexpected number of result for key");

  /// @param operationsPerRecord 0 for a load
  private record Workload(String name, double operationsPerRecord, List<String> properties) {}

  private static final String TRANSACTIONAL = "YCSB A, Cairn in transactions";
  private static final Workload LOAD = new Workload("YCSB load, new cluster", 0, List.of());
  private static final Workload RELOAD = new Workload("YCSB load again", 0, List.of());
  private static final Workload A = mix("YCSB A", 1, "readproportion=0.5", "updateproportion=0.5");
  private static final Workload B =
      mix("YCSB B", 1, "readproportion=0.95", "updateproportion=0.05");
  private static final Workload C = mix("YCSB C", 1, "readproportion=1", "updateproportion=0");
  private static final Workload E =
      mix(
          "YCSB E",
          0.1,
          "readproportion=0",
          "updateproportion=0",
          "scanproportion=0.95",
          "insertproportion=0.05",
          "maxscanlength=100");

  @Option(names = "--scans", description = "Also runs workload E, which takes etcd minutes.")
  private boolean scans;

  @Option(
      names = "--go-ycsb",
      required = true,
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      converter = Executable.class,
      description = "The go-ycsb program.")
  private String goYcsb = "";

  private static Workload mix(String name, double operationsPerRecord, String... properties) {
    return new Workload(name, operationsPerRecord, List.of(properties));
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    var turns = new ArrayList<Turn>();
    builds().forEach(build -> turns.add(workspace -> runRaw(build, workspace)));
    builds().forEach(build -> turns.add(workspace -> runTransactional(build, workspace)));
    turns.add(this::runEtcd);
    alternate(turns);
  }

  private List<Workload> workloads() {
    return scans ? List.of(LOAD, RELOAD, A, B, C, E) : List.of(LOAD, RELOAD, A, B, C);
  }

  private void runRaw(Build build, Workspace workspace) throws IOException, InterruptedException {
    var driver = startCairn(build, workspace, "raw");
    for (var workload : workloads()) {
      results.add(workload.name(), build.name(), measure(workload, workspace, driver));
    }
  }

  /// Workload A follows two loads, as in the other turns.
  private void runTransactional(Build build, Workspace workspace)
      throws IOException, InterruptedException {
    var driver = startCairn(build, workspace, "txn");
    measure(LOAD, workspace, driver);
    measure(RELOAD, workspace, driver);
    results.add(TRANSACTIONAL, build.name(), measure(A, workspace, driver));
  }

  /// Returns the driver's arguments.
  private String startCairn(Build build, Workspace workspace, String api)
      throws IOException, InterruptedException {
    var cluster = settings.startCluster(workspace, build.launcher(), "");
    return "tikv -p tikv.type=%s -p tikv.pd=%s".formatted(api, cluster.pd());
  }

  private void runEtcd(Workspace workspace) throws IOException {
    var driver = "etcd -p etcd.endpoints=" + PeerClusters.startEtcd(workspace, etcd);
    for (var workload : workloads()) {
      var sample = measure(workload, workspace, driver);
      results.add(workload.name(), "etcd", sample);
      if (workload.equals(A)) {
        // The driver for etcd has no transactional mode.
        results.add(TRANSACTIONAL, "etcd", sample);
      }
    }
  }

  private Results.Sample measure(Workload workload, Workspace workspace, String driver)
      throws IOException {
    long operations = Math.round(workload.operationsPerRecord() * settings.keys());
    var phase = operations == 0 ? "load" : "run";
    var arguments =
        String.format(
            "%s %s --threads 64 --interval 3600 -p recordcount=%d -p operationcount=%d"
                + " -p fieldcount=1 -p fieldlength=256 -p requestdistribution=uniform"
                // It prints errors only if not silent, and by default listens on all interfaces.
                + " -p silence=false -p debug.pprof=127.0.0.1:%d",
            phase, driver, settings.keys(), operations, FreePorts.next());
    var words = command(goYcsb, arguments);
    workload.properties().forEach(property -> words.addAll(List.of("-p", property)));
    var before = Usage.cpu(workspace.servers());
    var output = workspace.run(words);
    double micros = Usage.cpu(workspace.servers()).minus(before).toNanos() / 1e3;
    return parse(output, micros);
  }

  static Results.Sample parse(String output, double serverMicros) throws IOException {
    long operations = ANSWERED_SCAN.matcher(output).results().count();
    long errors = -operations;
    for (var line = SUMMARY.matcher(output); line.find(); ) {
      if (line.group(1).equals("TOTAL")) {
        operations += Long.parseLong(line.group(2));
      } else if (line.group(1).endsWith("_ERROR")) {
        errors += Long.parseLong(line.group(2));
      }
    }
    var elapsed = ELAPSED.matcher(output);
    if (operations == 0 || !elapsed.find()) {
      throw new IOException("go-ycsb reported no successful operation:\n" + output);
    }
    double seconds =
        (elapsed.group(1) == null ? 0 : 60 * Long.parseLong(elapsed.group(1)))
            + Double.parseDouble(elapsed.group(2)) / (elapsed.group(3).equals("ms") ? 1000 : 1);
    return new Results.Sample(operations / seconds, serverMicros / operations, errors);
  }
}
