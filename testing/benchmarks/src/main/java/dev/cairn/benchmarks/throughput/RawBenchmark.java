package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.cairn;

import dev.cairn.benchmarks.harness.BenchKeys;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Libraries;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.util.ArrayList;
import picocli.CommandLine.Command;

/// Single-key puts and gets by 256 callers in a closed loop: keys of 16 bytes, values of 256 bytes.
/// `cairn bench raw` is the load for Cairn and etcd, and RheaKV's batching client for RheaKV.
@Command(name = "raw", description = "Puts and gets against etcd and RheaKV.")
public final class RawBenchmark extends EtcdComparison {
  private static final int REGIONS = 100;
  private static final int CALLERS = 256;
  private static final int MANY_CALLERS = 2560;
  private static final String UNARY_PUT = "unary put";
  private static final String BATCHED_PUT = "batched put";
  private static final String BATCHED_GET = "batched get";
  private static final String SPREAD_PUT = "batched put, 100 Regions";
  private static final String MANY_PUT = "batched put, 2,560 callers";
  private static final String MANY_SPREAD_PUT = "batched put, 2,560 callers, 100 Regions";
  private static final String RHEA_RESULT = "result (\\d+) (\\d+) ([\\d.]+) (\\d+)";

  /// etcd and RheaKV have one Raft group, so the gets must not make Cairn split its Region.
  private static final String NO_LOAD_SPLIT =
      "--set split.qps-threshold=1000000000 --set split.byte-threshold=1024GiB";

  public RawBenchmark() {
    super(new Settings());
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    var rheaClassPath = Libraries.classPath("rheakv");
    var turns = new ArrayList<Turn>();
    builds().forEach(build -> turns.add(workspace -> runCairn(build, workspace)));
    turns.add(this::runEtcd);
    turns.add(workspace -> runRhea(workspace, rheaClassPath));
    alternate(turns);
  }

  private void runCairn(Build build, Workspace workspace) throws IOException, InterruptedException {
    var cluster = settings.startCluster(workspace, build.launcher(), NO_LOAD_SPLIT);
    var target = "--pd " + cluster.pd();
    var batched = target + " --batch";
    int warmUp = settings.warmUpSeconds();
    results.add(UNARY_PUT, build.name(), bench(workspace, settings.firstWarmUpSeconds(), target));
    var fill = "bench raw --fill 100 --callers 8 --keys %d %s".formatted(settings.keys(), target);
    workspace.run(cairn(fill));
    results.add(BATCHED_GET, build.name(), bench(workspace, warmUp, batched + " --gets 100"));
    // Directly before the rows that are compared with them, so that all run equally compiled code.
    results.add(BATCHED_PUT, build.name(), bench(workspace, warmUp, batched));
    results.add(MANY_PUT, build.name(), bench(workspace, warmUp, MANY_CALLERS, batched));
    expectRegions(cluster, 1);

    cluster.run(
        "ctl split --scatter --timeout 120 " + BenchKeys.splitKeys(settings.keys(), REGIONS));
    cluster.awaitSettled();
    expectRegions(cluster, REGIONS);
    var spread = bench(workspace, warmUp, batched);
    var manySpread = bench(workspace, warmUp, MANY_CALLERS, batched);
    expectRegions(cluster, REGIONS);
    results.add(SPREAD_PUT, build.name(), spread);
    results.relate(SPREAD_PUT, BATCHED_PUT);
    results.add(MANY_SPREAD_PUT, build.name(), manySpread);
    results.relate(MANY_SPREAD_PUT, MANY_PUT);
  }

  private void expectRegions(CairnCluster cluster, int expected) throws IOException {
    int regions = BenchKeys.regionsWithKeys(cluster, settings.keys());
    if (regions != expected) {
      throw new IOException(
          "the run is invalid: its keys are in %d Regions instead of %d"
              .formatted(regions, expected));
    }
  }

  private void runEtcd(Workspace workspace) throws IOException {
    var target = "--target etcd --endpoints " + PeerClusters.startEtcd(workspace, etcd);
    // Only the load generator has code to compile.
    results.add(UNARY_PUT, "etcd", bench(workspace, settings.warmUpSeconds(), target));
  }

  private void runRhea(Workspace workspace, String classPath) throws IOException {
    var servers = PeerClusters.startRhea(workspace, classPath);
    // Cairn's batched put follows its unary put, so RheaKV's servers get as long to warm up.
    int first = settings.firstWarmUpSeconds() + settings.seconds() + settings.warmUpSeconds();
    results.add(BATCHED_PUT, "RheaKV", rhea(workspace, classPath, servers, "put", first));
    results.add(
        BATCHED_GET,
        "RheaKV",
        rhea(workspace, classPath, servers, "get", settings.warmUpSeconds()));
  }

  private Results.Sample bench(Workspace workspace, int warmUpSeconds, String target)
      throws IOException {
    return bench(workspace, warmUpSeconds, CALLERS, target);
  }

  private Results.Sample bench(Workspace workspace, int warmUpSeconds, int callers, String target)
      throws IOException {
    var flags =
        "--callers %d --value-size 256 --keys %d %s".formatted(callers, settings.keys(), target);
    return BenchRun.of(workspace, warmUpSeconds, settings.seconds(), flags).sample();
  }

  private Results.Sample rhea(
      Workspace workspace, String classPath, String servers, String operation, int warmUpSeconds)
      throws IOException {
    var usage = new Usage();
    var arguments =
        "RheaLoad %s %s %d %d %d"
            .formatted(servers, operation, settings.keys(), warmUpSeconds, settings.seconds());
    var load = workspace.start(PeerClusters.rhea(classPath, arguments));
    workspace.await(load, usage);
    var result = find(RHEA_RESULT, load.output());
    double seconds = Double.parseDouble(result.group(3));
    double perSecond = Long.parseLong(result.group(1)) / seconds;
    double cores = usage.cores(Long.parseLong(result.group(4)), seconds);
    return new Results.Sample(perSecond, cores * 1e6 / perSecond, Long.parseLong(result.group(2)));
  }
}
