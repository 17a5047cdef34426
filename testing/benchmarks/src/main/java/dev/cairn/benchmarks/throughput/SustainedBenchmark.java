package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Results.print;

import java.io.IOException;
import java.util.Arrays;

/// Batched puts of 1 KiB by 256 callers, for long enough to include flushes, compactions and
/// splits. Then the latency at half of the median rate, in an open loop.
record SustainedSuite(Settings settings) {
  private static final int OPEN_LOOP_SECONDS = 20;

  void run(Processes processes) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(settings, processes, "");
    var load =
        "--batch --value-size 1024 --keys %d --pd %s".formatted(settings.keys(), cluster.pd());
    var full =
        BenchRun.of(
            settings,
            processes,
            settings.firstWarmUpSeconds(),
            settings.seconds(),
            load + " --callers 256");
    long[] rates = Arrays.stream(full.eachSecond()).sorted().toArray();
    long median = rates[rates.length / 2];
    print("sustained: %d s of 1 KiB puts over %,d keys", settings.seconds(), settings.keys());
    print("  each second: %s", Arrays.toString(full.eachSecond()));
    print(
        "  median %,d/s, lowest %,d (%.2f of the median), highest %,d; %d seconds below half the median",
        median,
        rates[0],
        (double) rates[0] / median,
        rates[rates.length - 1],
        Arrays.stream(rates).filter(rate -> 2 * rate < median).count());
    print("  p99.9 %.1f ms; errors %s", full.millis("p999"), full.errors());
    print(
        "  longest GC pause of a store: %.1f ms", cluster.longestGcPauseMillis(full.startMillis()));

    int seconds = Math.min(OPEN_LOOP_SECONDS, settings.seconds());
    var half =
        BenchRun.of(
            settings,
            processes,
            settings.warmUpSeconds(),
            seconds,
            load + " --rate " + Math.max(1, median / 2));
    print(
        "  open loop at %,.0f/s for %d s: p50 %.1f ms, p99 %.1f ms, p99.9 %.1f ms; errors %s",
        half.offeredPerSecond(),
        seconds,
        half.millis("p50"),
        half.millis("p99"),
        half.millis("p999"),
        half.errors());
  }
}
