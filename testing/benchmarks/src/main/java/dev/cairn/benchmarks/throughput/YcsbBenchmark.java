package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// YCSB through [GoYcsb], with records of 256 bytes. Cairn is used through the raw API, and on
/// another cluster in transactions. The driver opens 128 connections per store unless stated.
///
/// The drivers differ: TiKV's reads before each update, and etcd's stores values as JSON.
@Command(name = "ycsb", description = "YCSB against etcd.")
public final class YcsbBenchmark extends EtcdComparison {
  /// @param operationsPerRecord 0 for a load
  private record Workload(String name, double operationsPerRecord, List<String> properties) {}

  /// client-go's own default. The driver for etcd ignores it, and always has one connection.
  static final String FOUR_CONNECTIONS = "tikv.conncount=4";

  private static final String TRANSACTIONAL = "YCSB A, Cairn in transactions";
  private static final Workload LOAD = new Workload("YCSB load, new cluster", 0, List.of());
  private static final Workload RELOAD = new Workload("YCSB load again", 0, List.of());
  private static final Workload A = mix("YCSB A", 1, "readproportion=0.5", "updateproportion=0.5");
  private static final Workload B =
      mix("YCSB B", 1, "readproportion=0.95", "updateproportion=0.05");
  private static final Workload C = mix("YCSB C", 1, "readproportion=1", "updateproportion=0");
  private static final Workload FOUR_RELOAD =
      mix("YCSB load again, 4 connections", 0, FOUR_CONNECTIONS);
  private static final Workload FOUR_C =
      mix("YCSB C, 4 connections", 1, "readproportion=1", "updateproportion=0", FOUR_CONNECTIONS);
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

  @Mixin private final GoYcsb goYcsb = new GoYcsb();

  public YcsbBenchmark() {
    super(new Settings());
  }

  private static Workload mix(String name, double operationsPerRecord, String... properties) {
    return new Workload(name, operationsPerRecord, List.of(properties));
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    var turns = new ArrayList<Turn>();
    builds().forEach(build -> turns.add(workspace -> runRaw(build, workspace)));
    builds().forEach(build -> turns.add(workspace -> runTransactional(build, workspace)));
    turns.add(this::runEtcd);
    turns.add(this::runNullServer);
    alternate(turns);
  }

  private List<Workload> workloads() {
    var workloads = new ArrayList<>(List.of(LOAD, RELOAD, A, B, C, FOUR_RELOAD, FOUR_C));
    if (scans) {
      workloads.add(E);
    }
    return workloads;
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
    return GoYcsb.tikvDriver(api, cluster.pd());
  }

  private void runEtcd(Workspace workspace) throws IOException {
    var driver = GoYcsb.etcdDriver(PeerClusters.startEtcd(workspace, etcd));
    for (var workload : workloads()) {
      var sample = measure(workload, workspace, driver);
      results.add(workload.name(), "etcd", sample);
      if (workload.equals(A)) {
        // The driver for etcd has no transactional mode.
        results.add(TRANSACTIONAL, "etcd", sample);
      }
    }
  }

  private void runNullServer(Workspace workspace) throws IOException {
    var driver = GoYcsb.tikvDriver("raw", Limits.startNullServer(workspace));
    for (var workload : List.of(LOAD, RELOAD, C, FOUR_RELOAD, FOUR_C)) {
      results.add(workload.name(), Results.NULL_SERVER, measure(workload, workspace, driver));
    }
  }

  private Results.Sample measure(Workload workload, Workspace workspace, String driver)
      throws IOException {
    long operations = Math.round(workload.operationsPerRecord() * settings.keys());
    var arguments =
        "%s %s --interval 3600 -p recordcount=%d -p operationcount=%d -p fieldlength=256"
            .formatted(operations == 0 ? "load" : "run", driver, settings.keys(), operations);
    return goYcsb.run(workspace, arguments, workload.properties()).sample();
  }
}
