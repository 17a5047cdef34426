package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.BenchKeys;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.util.ArrayList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The longest JVM pause of large stores with many Regions, under batched puts of 1 KiB and then of
/// 128 KiB.
@Command(name = "pauses", description = "JVM pauses of large stores under small and large puts.")
public final class PauseBenchmark extends Comparison {
  @Option(names = "--regions", converter = Positive.class, description = "Number of Regions.")
  private int regions = 2000;

  public PauseBenchmark() {
    super(new Settings(45, 6144, _ -> 100_000));
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    var turns = new ArrayList<Turn>();
    builds().forEach(build -> turns.add(workspace -> runCairn(build, workspace)));
    alternate(turns);
  }

  private void runCairn(Build build, Workspace workspace) throws IOException, InterruptedException {
    var cluster = settings.startCluster(workspace, build.launcher(), "");
    cluster.run(
        "ctl split --scatter --timeout 120 " + BenchKeys.splitKeys(settings.keys(), regions));
    cluster.awaitSettled();
    results.add("puts of 1 KiB", build.name(), measure(workspace, cluster, 1024, 1));
    results.add("puts of 128 KiB", build.name(), measure(workspace, cluster, 256, 128));
  }

  private Results.Sample measure(Workspace workspace, CairnCluster cluster, int callers, int kib)
      throws IOException {
    var load =
        "--batch --callers %d --value-size %d --keys %d --pd %s"
            .formatted(callers, kib * 1024, settings.keys(), cluster.pd());
    long startMillis = System.currentTimeMillis();
    var run = BenchRun.of(workspace, settings.warmUpSeconds(), settings.seconds(), load);
    return run.sample()
        .withOverloadApart()
        .with("p99.9 in ms", run.millis("p999"))
        .with("longest pause in ms", PauseLog.longestMillis(workspace, cluster, startMillis));
  }
}
