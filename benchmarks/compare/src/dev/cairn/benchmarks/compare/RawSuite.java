package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Single-key puts and gets by 256 callers in a closed loop: 100,000 keys of 16 bytes, values of
/// 256 bytes. `cairn bench raw` is the load for Cairn and etcd, and RheaKV's batching client for
/// RheaKV.
record RawSuite(Clusters clusters, int seconds, Results results) {
  private static final int WARM_UP_SECONDS = 10;
  private static final int KEYS = 100_000;
  private static final int REGIONS = 100;
  private static final Pattern RHEA_RESULT = Pattern.compile("result (\\d+) (\\d+) ([\\d.]+)");

  private record Counts(double perSecond, long errors) {}

  private interface Load {
    Counts run() throws IOException, InterruptedException;
  }

  void runCairn(Processes processes) throws IOException, InterruptedException {
    var pd = clusters.startCairn(processes);
    var target = "--pd " + pd;
    processes.run(command(clusters.cairn(), "bench raw --quiet --fill 100 " + target));
    measure("unary put", Results.CAIRN, processes, () -> bench(processes, target, "put"));
    var batched = target + " --batch";
    measure("batched put", Results.CAIRN, processes, () -> bench(processes, batched, "put"));
    // Gets come after the puts, because their load makes the store split the Region.
    measure("batched get", Results.CAIRN, processes, () -> bench(processes, batched, "get"));

    var split = command(clusters.cairn(), "ctl split --scatter --timeout 120 " + target);
    for (int region = 1; region < REGIONS; region++) {
      split.add("%016d".formatted(region * (KEYS / REGIONS)));
    }
    processes.run(split);
    clusters.awaitReplicated(processes, pd);
    measure(
        "batched put, 100 Regions",
        Results.CAIRN,
        processes,
        () -> bench(processes, batched, "put"));
  }

  void runEtcd(Processes processes) throws IOException, InterruptedException {
    var target = "--target etcd --endpoints " + clusters.startEtcd(processes);
    measure("unary put", "etcd", processes, () -> bench(processes, target, "put"));
  }

  void runRhea(Processes processes) throws IOException, InterruptedException {
    var servers = clusters.startRhea(processes);
    processes.awaitSuccess(clusters.rhea("RheaLoad", servers, "fill"));
    measure("batched put", "RheaKV", processes, () -> rhea(processes, servers, "put"));
    measure("batched get", "RheaKV", processes, () -> rhea(processes, servers, "get"));
  }

  /// The CPU time is sampled over half of the measurement: the second half, less the time that the
  /// load generator takes to start.
  private void measure(String workload, String system, Processes processes, Load load)
      throws IOException, InterruptedException {
    long endMillis = (WARM_UP_SECONDS + seconds) * 1000L;
    long windowMillis = seconds * 1000L / 2;
    var before = cpuAfter(endMillis - windowMillis, processes);
    var after = cpuAfter(endMillis, processes);
    var counts = load.run();
    double cores = (double) after.join().minus(before.join()).toMillis() / windowMillis;
    results.add(
        workload,
        system,
        new Results.Sample(counts.perSecond(), cores * 1e6 / counts.perSecond(), counts.errors()));
  }

  private static CompletableFuture<Duration> cpuAfter(long millis, Processes processes) {
    return CompletableFuture.supplyAsync(
        processes::cpu, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
  }

  private Counts bench(Processes processes, String target, String operation)
      throws IOException, InterruptedException {
    var flags =
        "--callers 256 --warm-up %ds --duration %ds --gets %d %s"
            .formatted(WARM_UP_SECONDS, seconds, operation.equals("get") ? 100 : 0, target);
    var output =
        processes.run(command(clusters.cairn(), "bench raw --json --quiet --no-load " + flags));
    var figures = new ObjectMapper().readTree(output.substring(output.indexOf('{'))).get(operation);
    long errors = 0;
    for (var count : figures.get("errors")) {
      errors += count.asLong();
    }
    return new Counts(figures.get("per_second").asDouble(), errors);
  }

  private Counts rhea(Processes processes, String servers, String operation)
      throws IOException, InterruptedException {
    var output =
        processes.run(
            clusters.rhea("RheaLoad", servers, operation, "" + WARM_UP_SECONDS, "" + seconds));
    var result = RHEA_RESULT.matcher(output);
    if (!result.find()) {
      throw new IOException("the RheaKV load printed no result:\n" + output);
    }
    return new Counts(
        Long.parseLong(result.group(1)) / Double.parseDouble(result.group(3)),
        Long.parseLong(result.group(2)));
  }
}
