package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.cairn;
import static dev.cairn.benchmarks.harness.Commands.command;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Usage;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.limits.BareEngines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;

/// Batch puts of incompressible raw pairs of 1 KiB, a full backup to a directory directly
/// afterwards, and its restore into a new cluster. An operation is one pair, and the times include
/// each command's startup. The commands retry by themselves, and a failure ends the benchmark.
@Command(name = "bulk", description = "Batch puts, full backup and restore.")
public final class BulkBenchmark extends Comparison {
  private static final String BATCH_PUTS = "batch puts";
  private static final int PAIRS_PER_MIB = 1024;
  private static final int VALUE_BYTES = 1008;
  private static final int BATCH_PAIRS = 256;
  private static final int CALLERS = 8;

  public BulkBenchmark() {
    super(new Settings(20, 1024, _ -> 2048 * PAIRS_PER_MIB));
  }

  @Override
  protected void run() throws IOException, InterruptedException {
    var turns = new ArrayList<Turn>();
    builds().forEach(build -> turns.add(workspace -> runCairn(build, workspace)));
    turns.add(this::runNullServer);
    turns.add(this::runBareEngines);
    alternate(turns);
  }

  private void runCairn(Build build, Workspace target) throws IOException, InterruptedException {
    var storage = target.directory().resolve("full");
    try (var source = new Workspace()) {
      var cluster = settings.startCluster(source, build.launcher(), "");
      results.add(BATCH_PUTS, build.name(), measure(source, cluster, fill(cluster.pd())));
      var backup = withStorage(build, "backup full --pd " + cluster.pd(), storage);
      results.add("full backup", build.name(), measure(source, cluster, backup));
    }
    var cluster = settings.startCluster(target, build.launcher(), "");
    var restore = withStorage(build, "restore full --pd " + cluster.pd(), storage);
    results.add("restore", build.name(), measure(target, cluster, restore));
  }

  private void runNullServer(Workspace workspace) throws IOException {
    var fill = fill(Limits.startNullServer(workspace));
    results.add(BATCH_PUTS, Results.NULL_SERVER, measure(workspace, fill));
  }

  private void runBareEngines(Workspace workspace) throws IOException {
    var load =
        new BareEngines.Load(
            settings.keys(), VALUE_BYTES, BATCH_PAIRS, CALLERS, settings.memoryLimitMib());
    results.add(BATCH_PUTS, Results.BARE_ENGINES, withMib(Limits.runBareEngines(workspace, load)));
  }

  private List<String> fill(String pd) {
    return cairn(
        "bench raw --fill %d --callers %d --keys %d --key-size 16 --value-size %d --pd %s"
            .formatted(BATCH_PAIRS, CALLERS, settings.keys(), VALUE_BYTES, pd));
  }

  private static List<String> withStorage(Build build, String arguments, Path storage) {
    var words = command(build.launcher(), arguments + " --storage");
    words.add(storage.toString());
    return words;
  }

  private Results.Sample measure(Workspace workspace, CairnCluster cluster, List<String> command)
      throws IOException {
    for (var store : cluster.stores()) {
      store.process().resetPeakResident();
    }
    var sample = measure(workspace, command);
    return sample.with("peak RSS in MiB", Collections.max(cluster.peakResidentMib()).doubleValue());
  }

  private Results.Sample measure(Workspace workspace, List<String> command) throws IOException {
    var before = Usage.cpu(workspace.servers());
    long start = System.nanoTime();
    workspace.run(command);
    double seconds = secondsSince(start);
    double micros = Usage.cpu(workspace.servers()).minus(before).toNanos() / 1e3;
    return withMib(new Results.Sample(settings.keys() / seconds, micros / settings.keys(), 0));
  }

  private static Results.Sample withMib(Results.Sample sample) {
    return sample.with("MiB/s", sample.perSecond() / PAIRS_PER_MIB);
  }
}
