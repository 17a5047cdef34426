package dev.cairn.benchmarks.operations;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Commands;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Gets on one store whose SST reads take 2 ms longer, through `deploy/drill/stall.c`.
@Command(name = "slow-reads", description = "Gets from a slow disk. Needs cc.")
public final class SlowReadsBenchmark extends WorkspaceBenchmark {
  private static final String BENCH = "bench raw --batch --quiet --value-size 1000";
  private static final String CACHED =
      BENCH + " --keys 10 --gets 50 --callers 1 --no-load --duration 10s";

  @Option(names = "--keys", converter = Positive.class, description = "Number of pairs of 1 KB.")
  private int keys = 300_000;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var flag = workspace.directory().resolve("flag");
    var cluster = start(workspace, flag);
    var uncached = BENCH + " --gets 100 --keys " + keys;
    System.out.printf("== %d MB behind a 16 MiB cache, no delay%n", keys / 1000);
    System.out.print(cluster.run(uncached + " --callers 128 --warm-up 20s --duration 10s"));
    System.out.println("== cached gets and puts, no other load");
    System.out.print(cluster.run(CACHED));
    Files.writeString(flag, "read 2\n");
    System.out.println("== 2 ms per read");
    System.out.print(
        cluster.run(uncached + " --callers 128 --no-load --warm-up 20s --duration 15s"));
    System.out.println("== cached gets and puts, while 4 other callers wait for the disk");
    cluster.runInBackground(uncached + " --callers 4 --no-load --duration 1m");
    sleepSeconds(15);
    System.out.print(cluster.run(CACHED));
  }

  private static CairnCluster start(Workspace workspace, Path flag) throws IOException {
    var source = Commands.HOME.resolve("deploy/drill/stall.c").toString();
    workspace.run(List.of("cc", "-shared", "-fPIC", "-O2", "-o", "stall.so", source, "-ldl"));
    var directory = workspace.directory().toRealPath();
    var cluster = new CairnCluster(workspace);
    cluster.startPd(1, "");
    cluster.startStores(
        1,
        "--set memory-usage-limit=2GiB --set storage.block-cache.capacity=16MiB"
            + " --set split.qps-threshold=10000000 --set split.byte-threshold=100GiB",
        Map.of(
            "LD_PRELOAD",
            directory + "/stall.so",
            "STALL_FLAG",
            flag.toString(),
            "STALL_DIR",
            directory + "/data/store1"));
    return cluster;
  }
}
