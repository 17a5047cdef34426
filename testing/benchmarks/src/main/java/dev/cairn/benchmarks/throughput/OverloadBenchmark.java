package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Results.print;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/// Finds the peak rate of batched puts of 1 KiB in a closed loop, then offers three times that in
/// an open loop. Goodput is the rate of successful responses within the timeout.
///
/// The servers are confined to half of the cores. Otherwise the load generator could not offer
/// three times their capacity, and would take CPU from them at the higher rate.
record OverloadSuite(Settings settings) {
  private static final int FACTOR = 3;
  private static final int TIMEOUT_SECONDS = 1;

  void run(Processes processes) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(settings, processes, "");
    int cores = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    processes.confineServers(cores);
    var load =
        "--batch --value-size 1024 --keys %d --pd %s".formatted(settings.keys(), cluster.pd());
    print(
        "overload: 1 KiB puts over %,d keys, timeout %d s, servers on %d core(s)",
        settings.keys(), TIMEOUT_SECONDS, cores);
    double peak = 0;
    int warmUp = settings.firstWarmUpSeconds();
    for (int callers : List.of(256, 2048)) {
      var run =
          BenchRun.of(
              settings,
              processes,
              warmUp,
              Math.ceilDiv(settings.seconds(), 2),
              load + " --callers " + callers);
      print(
          "  %,d callers: %,.0f/s; the servers use %.2f cores; errors %s",
          callers, run.perSecond(), run.serverCores(), run.errors());
      peak = Math.max(peak, run.perSecond());
      warmUp = settings.warmUpSeconds();
    }
    var flags =
        "%s --rate %d --timeout %d".formatted(load, Math.round(FACTOR * peak), TIMEOUT_SECONDS);
    report(BenchRun.of(settings, processes, warmUp, settings.seconds(), flags), peak);
  }

  private static void report(BenchRun run, double peak) {
    print(
        "  offered %,.0f/s (%.2f times the peak): goodput %,.0f/s, %.0f %% of the peak; the servers use %.2f cores",
        run.offeredPerSecond(),
        run.offeredPerSecond() / peak,
        run.perSecond(),
        100 * run.perSecond() / peak,
        run.serverCores());
    print("  each second: %s", Arrays.toString(run.eachSecond()));
    print(
        "  successes: p50 %.0f ms, p99 %.0f ms; errors %s",
        run.millis("p50"), run.millis("p99"), run.errors());
    print(
        "  resident memory of the stores: %s MiB at the start, %s in the middle, %s at the end",
        resident(run, 0), resident(run, 0.5), resident(run, 1));
  }

  private static List<Long> resident(BenchRun run, double share) {
    long millis = run.startMillis() + Math.round(share * run.seconds() * 1000);
    return CairnCluster.ofStores(run.usage().nearest(millis).residentMib());
  }
}
