package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Batched puts by 256 callers, for long enough to include flushes, compactions and splits. Then
/// the latency at half of the median rate, in an open loop.
@Command(name = "sustained", description = "Puts through flushes, compactions and splits.")
public final class SustainedBenchmark extends WorkspaceBenchmark {
  private static final int OPEN_LOOP_SECONDS = 20;

  @Mixin private final Settings settings = new Settings(200, 2048, _ -> 2_300_000);

  @Option(
      names = "--value-kib",
      converter = Positive.class,
      description = "Size of a value in KiB.")
  private int valueKib = 1;

  @Option(names = "--blob-files", description = "Keeps values of 16 KiB or more in blob files.")
  private boolean blobFiles;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster =
        settings.startCluster(workspace, blobFiles ? "--set rocksdb.min-blob-size=16KiB" : "");
    var load =
        "--batch --value-size %d --keys %d --pd %s"
            .formatted(1024L * valueKib, settings.keys(), cluster.pd());
    var full =
        BenchRun.of(
            workspace, settings.firstWarmUpSeconds(), settings.seconds(), load + " --callers 256");
    long[] rates = Arrays.stream(full.eachSecond()).sorted().toArray();
    long median = rates[rates.length / 2];
    System.out.printf(
        "sustained: %d s of %d KiB puts over %,d keys%n",
        settings.seconds(), valueKib, settings.keys());
    System.out.printf("  each second: %s%n", Arrays.toString(full.eachSecond()));
    System.out.printf(
        "  median %,d/s, lowest %,d (%.2f of the median), highest %,d; %d seconds below half the median%n",
        median,
        rates[0],
        (double) rates[0] / median,
        rates[rates.length - 1],
        Arrays.stream(rates).filter(rate -> 2 * rate < median).count());
    System.out.printf("  server CPU per put: %.1f µs%n", full.sample().serverMicros());
    System.out.printf("  p99.9 %.1f ms; errors %s%n", full.millis("p999"), full.errors());
    System.out.printf(
        "  longest JVM pause of a store: %.1f ms%n",
        PauseLog.longestMillis(workspace, cluster, full.startMillis()));

    int seconds = Math.min(OPEN_LOOP_SECONDS, settings.seconds());
    var half =
        BenchRun.of(
            workspace,
            settings.warmUpSeconds(),
            seconds,
            load + " --rate " + Math.max(1, median / 2));
    System.out.printf(
        "  open loop at %,.0f/s for %d s: p50 %.1f ms, p99 %.1f ms, p99.9 %.1f ms; errors %s%n",
        half.offeredPerSecond(),
        seconds,
        half.millis("p50"),
        half.millis("p99"),
        half.millis("p999"),
        half.errors());
  }
}
