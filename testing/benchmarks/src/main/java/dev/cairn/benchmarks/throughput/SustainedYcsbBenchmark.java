package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.limits.BareEngines;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Inserts of 4 KiB through [GoYcsb] into a new cluster, for long enough to include flushes,
/// compactions and splits. Cairn's client has four connections per store.
@Command(name = "ycsb-sustained", description = "Sustained inserts of 4 KiB against etcd.")
public final class SustainedYcsbBenchmark extends EtcdComparison {
  private static final String WORKLOAD = "inserts of 4 KiB";
  private static final int VALUE_BYTES = 4096;

  private static final int REPLICAS = 3;
  private static final Pattern TOTAL = Pattern.compile("(?m)^TOTAL .*?Count: (\\d+),");

  @Mixin private final GoYcsb goYcsb = new GoYcsb();

  public SustainedYcsbBenchmark() {
    super(new Settings(20, 2048, _ -> 300_000));
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    var turns = new ArrayList<Turn>();
    builds().forEach(build -> turns.add(workspace -> runCairn(build, workspace)));
    turns.add(this::runEtcd);
    turns.add(this::runNullServer);
    turns.add(this::runBareEngines);
    alternate(turns);
  }

  private void runCairn(Build build, Workspace workspace) throws IOException, InterruptedException {
    var cluster = settings.startCluster(workspace, build.launcher(), "");
    load(build.name(), workspace, GoYcsb.tikvDriver("raw", cluster.pd()));
  }

  private void runEtcd(Workspace workspace) throws IOException {
    load("etcd", workspace, GoYcsb.etcdDriver(PeerClusters.startEtcd(workspace, etcd)));
  }

  private void runNullServer(Workspace workspace) throws IOException {
    var driver = GoYcsb.tikvDriver("raw", Limits.startNullServer(workspace));
    load(Results.NULL_SERVER, workspace, driver);
  }

  /// A batch has one pair of each thread, which is the most that a server could write together.
  private void runBareEngines(Workspace workspace) throws IOException {
    var load =
        new BareEngines.Load(
            settings.keys(), VALUE_BYTES, GoYcsb.THREADS, 0, settings.memoryLimitMib());
    results.add(WORKLOAD, Results.BARE_ENGINES, Limits.runBareEngines(workspace, load));
  }

  private void load(String system, Workspace workspace, String driver) throws IOException {
    var arguments =
        "load %s --interval 1 -p recordcount=%d -p fieldlength=%d"
            .formatted(driver, settings.keys(), VALUE_BYTES);
    long before = Usage.writtenBytes(workspace.servers());
    var run = goYcsb.run(workspace, arguments, List.of(YcsbBenchmark.FOUR_CONNECTIONS));
    double written = Usage.writtenBytes(workspace.servers()) - before;
    var p999 = find("(?m)^TOTAL .*99\\.9th\\(us\\): (\\d+)", GoYcsb.summaryOf(run.output()));
    results.add(
        WORKLOAD,
        system,
        run.sample()
            .with("p99.9 in ms", Long.parseLong(p999.group(1)) / 1e3)
            .with("seconds", settings.keys() / run.sample().perSecond())
            .with("seconds below half the median", (double) slowSeconds(run.output()))
            .with("bytes written per byte", written / REPLICAS / VALUE_BYTES / settings.keys()));
  }

  /// The number of whole seconds with less than half the median rate. Each has a line with the
  /// total so far; the last line is the summary.
  static long slowSeconds(String output) {
    long[] totals =
        TOTAL.matcher(output).results().mapToLong(line -> Long.parseLong(line.group(1))).toArray();
    long[] rates =
        IntStream.range(0, totals.length - 1)
            .mapToLong(i -> totals[i] - (i == 0 ? 0 : totals[i - 1]))
            .sorted()
            .toArray();
    return Arrays.stream(rates).filter(rate -> 2 * rate < rates[rates.length / 2]).count();
  }
}
