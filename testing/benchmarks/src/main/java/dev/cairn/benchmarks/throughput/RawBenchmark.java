package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Single-key puts and gets by 256 callers in a closed loop: keys of 16 bytes, values of 256 bytes.
/// `cairn bench raw` is the load for Cairn and etcd, and RheaKV's batching client for RheaKV.
record RawSuite(Settings settings, PeerClusters peers, Results results) {
  private static final int REGIONS = 100;
  private static final String UNARY_PUT = "unary put";
  private static final String BATCHED_PUT = "batched put";
  private static final String BATCHED_GET = "batched get";
  private static final String SPREAD_PUT = "batched put, 100 Regions";
  private static final Pattern RHEA_RESULT =
      Pattern.compile("result (\\d+) (\\d+) ([\\d.]+) (\\d+)");

  /// etcd and RheaKV have one Raft group, so the gets must not make Cairn split its Region.
  private static final String NO_LOAD_SPLIT =
      "--set split.qps-threshold=1000000000 --set split.byte-threshold=1024GiB";

  void runCairn(Processes processes) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(settings, processes, NO_LOAD_SPLIT);
    var target = "--pd " + cluster.pd();
    var batched = target + " --batch";
    int warmUp = settings.warmUpSeconds();
    results.add(UNARY_PUT, Results.CAIRN, bench(processes, settings.firstWarmUpSeconds(), target));
    var fill = "bench raw --fill 100 --callers 8 --keys %d %s".formatted(settings.keys(), target);
    processes.run(command(settings.cairn(), fill));
    results.add(BATCHED_GET, Results.CAIRN, bench(processes, warmUp, batched + " --gets 100"));
    // Directly before the row that is compared with it, so that both run equally compiled code.
    results.add(BATCHED_PUT, Results.CAIRN, bench(processes, warmUp, batched));
    expectRegions(cluster, 1);

    var split = command(settings.cairn(), "ctl split --scatter --timeout 120 " + target);
    for (long region = 1; region < REGIONS; region++) {
      var key = CairnCluster.key((int) (region * settings.keys() / REGIONS));
      split.add(new String(key, StandardCharsets.US_ASCII));
    }
    processes.run(split);
    cluster.awaitSettled();
    expectRegions(cluster, REGIONS);
    var spread = bench(processes, warmUp, batched);
    expectRegions(cluster, REGIONS);
    results.add(SPREAD_PUT, Results.CAIRN, spread);
    results.relate(SPREAD_PUT, BATCHED_PUT);
  }

  private void expectRegions(CairnCluster cluster, int expected) throws IOException {
    int regions = cluster.regionsWithKeys(settings.keys());
    if (regions != expected) {
      throw new IOException(
          "the run is invalid: its keys are in %d Regions instead of %d"
              .formatted(regions, expected));
    }
  }

  void runEtcd(Processes processes) throws IOException, InterruptedException {
    var target = "--target etcd --endpoints " + peers.startEtcd(processes);
    // Only the load generator has code to compile.
    results.add(UNARY_PUT, "etcd", bench(processes, settings.warmUpSeconds(), target));
  }

  void runRhea(Processes processes) throws IOException, InterruptedException {
    var servers = peers.startRhea(processes);
    // Cairn's batched put follows its unary put, so RheaKV's servers get as long to warm up.
    int first = settings.firstWarmUpSeconds() + settings.seconds() + settings.warmUpSeconds();
    results.add(BATCHED_PUT, "RheaKV", rhea(processes, servers, "put", first));
    results.add(BATCHED_GET, "RheaKV", rhea(processes, servers, "get", settings.warmUpSeconds()));
  }

  private Results.Sample bench(Processes processes, int warmUpSeconds, String target)
      throws IOException, InterruptedException {
    var flags = "--callers 256 --value-size 256 --keys %d %s".formatted(settings.keys(), target);
    return BenchRun.of(settings, processes, warmUpSeconds, settings.seconds(), flags).sample();
  }

  private Results.Sample rhea(
      Processes processes, String servers, String operation, int warmUpSeconds)
      throws IOException, InterruptedException {
    var usage = new Usage();
    var load =
        peers.rhea(
            "RheaLoad",
            servers,
            operation,
            "" + settings.keys(),
            "" + warmUpSeconds,
            "" + settings.seconds());
    var output = processes.measure(load, usage);
    var result = RHEA_RESULT.matcher(output);
    if (!result.find()) {
      throw new IOException("the RheaKV load printed no result:\n" + output);
    }
    double seconds = Double.parseDouble(result.group(3));
    double perSecond = Long.parseLong(result.group(1)) / seconds;
    double cores = usage.cores(Long.parseLong(result.group(4)), seconds);
    return new Results.Sample(perSecond, cores * 1e6 / perSecond, Long.parseLong(result.group(2)));
  }
}
