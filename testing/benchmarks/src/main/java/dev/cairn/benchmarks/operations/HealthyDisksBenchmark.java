package dev.cairn.benchmarks.operations;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Puts at full speed on three healthy stores. Fails if slow disk detection evicts a leader.
@Command(name = "healthy-disks", description = "Slow scores of healthy stores under full load.")
public final class HealthyDisksBenchmark extends WorkspaceBenchmark {
  @Option(names = "--seconds", converter = Positive.class, description = "Length of the load.")
  private int seconds = 600;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(workspace, "", "--set memory-usage-limit=2GiB");
    var load =
        cluster.runInBackground(
            "bench raw --batch --quiet --value-size 1000 --keys 1000000 --callers 256 --duration %ds"
                .formatted(seconds));
    double score = 0;
    double evicted = 0;
    do {
      for (var status : cluster.statusEndpoints()) {
        var metrics = status.get("/metrics");
        score = Math.max(score, Endpoint.metric(metrics, "tikv_raftstore_slow_score"));
        evicted = Math.max(evicted, Endpoint.metric(metrics, "cairn_leader_evictions_total"));
      }
    } while (!load.exitsWithin(Duration.ofSeconds(2)));
    System.out.print(workspace.finish(load));
    System.out.print(cluster.run("ctl store"));
    System.out.printf("highest slow score: %.0f, leaders evicted: %.0f%n", score, evicted);
    if (evicted > 0) {
      throw new IOException("a healthy store evicted its leaders");
    }
    var pd = cluster.pdMembers().getFirst();
    if (pd.output().contains("evict-slow-store")) {
      throw pd.failureWithLog("evicted the leaders of a healthy store");
    }
  }
}
