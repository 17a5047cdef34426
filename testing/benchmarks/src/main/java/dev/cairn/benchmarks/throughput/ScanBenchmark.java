package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.FixedRate;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.client.CairnClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;

/// The latency of transactions that read one key of a store, alone and while [ScanLoad] keeps the
/// store's read pool busy. The rate in the results is that of the scanned rows.
@Command(name = "scans", description = "Point reads during coprocessor scans.")
public final class ScanBenchmark extends Comparison {
  private static final int GETS_PER_SECOND = 200;
  private static final int WARM_UP_GETS_PER_SECOND = 2000;
  private static final int PARALLEL_SCANS = 8;
  private static final int TRANSACTION_ROWS = 2000;
  private static final String VALUE = "0123456789abcdef".repeat(4);
  private static final String NO_LOAD_SPLITS =
      "--set split.qps-threshold=10000000 --set split.byte-threshold=100GiB";

  public ScanBenchmark() {
    super(new Settings(10, 1024, _ -> 500_000));
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    var turns = new ArrayList<Turn>();
    builds().forEach(build -> turns.add(workspace -> runCairn(build, workspace)));
    alternate(turns);
  }

  private void runCairn(Build build, Workspace workspace) throws IOException {
    var cluster = new CairnCluster(workspace, build.launcher());
    cluster.startPd(1, "--set replication.max-replicas=1");
    cluster.startStores(
        1,
        "--set memory-usage-limit=%dMiB %s".formatted(settings.memoryLimitMib(), NO_LOAD_SPLITS),
        Map.of("CAIRN_JAVA_OPTS", PauseLog.JVM_OPTION));
    var bounds =
        IntStream.rangeClosed(0, PARALLEL_SCANS)
            .mapToObj(part -> key((long) settings.keys() * part / PARALLEL_SCANS))
            .toList();
    try (var client = CairnClient.connect(cluster.pd())) {
      load(client);
      try (var scans = new ScanLoad(cluster, bounds, client.txn().timestamp())) {
        results.add("scans", build.name(), measure(workspace, cluster, client, scans));
      }
    }
  }

  private void load(CairnClient client) {
    for (int first = 0; first < settings.keys(); first += TRANSACTION_ROWS) {
      int from = first;
      int to = Math.min(first + TRANSACTION_ROWS, settings.keys());
      client.txn().execute(txn -> IntStream.range(from, to).forEach(i -> txn.put(key(i), VALUE)));
    }
  }

  private Results.Sample measure(
      Workspace workspace, CairnCluster cluster, CairnClient client, ScanLoad scans)
      throws IOException {
    scans.beside(() -> read(client, WARM_UP_GETS_PER_SECOND, settings.warmUpSeconds()));
    read(client, WARM_UP_GETS_PER_SECOND, settings.warmUpSeconds());
    var alone = read(client, GETS_PER_SECOND, settings.seconds());
    long startMillis = System.currentTimeMillis();
    var cpuBefore = Usage.cpu(workspace.servers());
    long start = System.nanoTime();
    var during = scans.beside(() -> read(client, GETS_PER_SECOND, settings.seconds()));
    double micros = Usage.cpu(workspace.servers()).minus(cpuBefore).toNanos() / 1e3;
    long answered = alone.getTotalCount() + during.result().getTotalCount();
    long errors = 2L * GETS_PER_SECOND * settings.seconds() - answered;
    return new Results.Sample(during.rows() / secondsSince(start), micros / during.rows(), errors)
        .with("p50 alone in ms", millis(alone, 50))
        .with("p50 during scans", millis(during.result(), 50))
        .with("p99 alone", millis(alone, 99))
        .with("p99 during scans", millis(during.result(), 99))
        .with("ratio of the p99s", millis(during.result(), 99) / millis(alone, 99))
        .with("longest pause in ms", PauseLog.longestMillis(workspace, cluster, startMillis));
  }

  private Histogram read(CairnClient client, int perSecond, int seconds) {
    return FixedRate.offer(
        perSecond,
        seconds,
        _ -> {
          var key = key(ThreadLocalRandom.current().nextInt(settings.keys()));
          return client.txn().transactAsync(txn -> txn.get(key).orElseThrow());
        });
  }

  private static double millis(Histogram nanos, int percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  private static String key(long row) {
    return "row%010d".formatted(row);
  }
}
