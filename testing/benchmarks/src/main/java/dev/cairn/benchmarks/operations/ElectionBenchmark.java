package dev.cairn.benchmarks.operations;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Program;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Counts the elections and evictions that no fault justifies: three PD members and three stores
/// serve a load while busy loops compete for every core.
@Command(name = "elections-under-load", description = "Elections on a machine with busy cores.")
public final class ElectionBenchmark extends WorkspaceBenchmark {
  private static final int WARM_UP_SECONDS = 15;

  /// A planned leader transfer has another cause.
  private static final Pattern ELECTION = Pattern.compile("role=\"?CANDIDATE.*cause=\"?CAMPAIGN");

  private static final Pattern PD_EVICTION =
      Pattern.compile("evict-slow-store|store failed its health checks");
  private static final Pattern STEP_DOWN = Pattern.compile("QUORUM_SILENT");

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of the measurement.")
  private int seconds = 120;

  @Option(
      names = "--loops-per-core",
      converter = Positive.class,
      description = "Busy loops for each core.")
  private int loopsPerCore = 16;

  /// The role changes in the logs so far.
  private record Counts(long elections, long stepDowns) {
    static Counts of(List<Program> servers) {
      var logs = String.join("", servers.stream().map(Program::output).toList());
      return new Counts(
          ELECTION.matcher(logs).results().count(), STEP_DOWN.matcher(logs).results().count());
    }

    String since(Counts before) {
      return "%d elections, %d leaders stepped down without a quorum"
          .formatted(elections - before.elections, stepDowns - before.stepDowns);
    }
  }

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = new CairnCluster(workspace);
    cluster.startPd(3, "");
    cluster.startStores(3, "", Map.of());
    var stores = cluster.stores().stream().map(CairnCluster.Store::process).toList();
    var load =
        cluster.runInBackground(
            "bench raw --keys 1000 --gets 50 --duration %ds --warm-up %ds"
                .formatted(seconds, WARM_UP_SECONDS));
    // Meanwhile the Region gets its replicas and the load connects.
    sleepSeconds(WARM_UP_SECONDS);
    var storesBefore = Counts.of(stores);
    var pdBefore = Counts.of(cluster.pdMembers());
    if (pdBefore.elections() == 0) {
      throw new IOException("cannot count elections: not even PD's first one matches " + ELECTION);
    }
    int loops = loopsPerCore * Runtime.getRuntime().availableProcessors();
    // The loops end with their shell, even if a signal reaches only that.
    workspace.start(
        List.of(
            "bash",
            "-c",
            "for _ in {1..%d}; do while kill -0 $$; do :; done & done; wait".formatted(loops)));
    workspace.finish(load);
    System.out.printf("%d busy loops for %d s%n", loops, seconds);
    System.out.printf("stores: %s%n", Counts.of(stores).since(storesBefore));
    System.out.printf("PD: %s%n", Counts.of(cluster.pdMembers()).since(pdBefore));
    double evicted = 0;
    for (var status : cluster.statusEndpoints()) {
      evicted += Endpoint.metric(status.get("/metrics"), "cairn_leader_evictions_total");
    }
    long byPd =
        cluster.pdMembers().stream()
            .flatMap(pd -> PD_EVICTION.matcher(pd.output()).results())
            .count();
    System.out.printf("evictions: %.0f by stores, %d by PD%n", evicted, byPd);
  }
}
