package dev.cairn.benchmarks.regions;

import dev.cairn.benchmarks.harness.BenchKeys;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.LogTime;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// PD merges many Regions into one while 16 clients write to all of them.
@Command(name = "merge-under-load", description = "How long merges block writes.")
public final class MergeBenchmark extends WorkspaceBenchmark {
  private static final int KEYS = 100_000;
  private static final Pattern PROPOSED =
      Pattern.compile("(?m)^.* prepare merge proposed region=(\\d+)");
  private static final Pattern COMMITTED =
      Pattern.compile("(?m)^.* region merge committed .*source=(\\d+) is_leader=true");
  private static final String PD_CONFIG =
      """
      [schedule]
      max-merge-region-size = "1GiB"
      max-merge-region-keys = 100000000
      split-merge-interval = "15s"
      """;
  private static final String STORE_CONFIG =
      """
      [raftstore]
      split-region-check-tick-interval = "1s"
      """;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of a measurement. Merges begin 15 s after the splits.")
  private int seconds = 60;

  @Option(
      names = "--regions",
      converter = Positive.class,
      description = "Number of Regions to merge.")
  private int regions = 64;

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var directory = workspace.directory();
    Files.writeString(directory.resolve("pd.toml"), PD_CONFIG);
    Files.writeString(directory.resolve("store.toml"), STORE_CONFIG);
    var cluster =
        CairnCluster.playground(
            workspace, "--separate-processes --pd.config pd.toml --kv.config store.toml");
    cluster.run(puts(10) + " --gets 1");
    System.out.printf("without merges:%n%s", cluster.run(puts(seconds)));

    cluster.run("ctl split " + BenchKeys.splitKeys(KEYS, regions));
    int before = cluster.regionCount();
    var output = cluster.run(puts(seconds));
    System.out.printf("while %d Regions became %d:%n%s", before, cluster.regionCount(), output);
    var logs = new StringBuilder();
    for (int store = 1; store <= 3; store++) {
      logs.append(Files.readString(directory.resolve("data/logs/store-" + store + ".log")));
    }
    System.out.println(describePauses(logs.toString()));
  }

  private static String puts(int seconds) {
    return "bench raw --quiet --callers 16 --keys %d --duration %ds".formatted(KEYS, seconds);
  }

  /// A merge blocks writes for at most the time from the source leader's proposal until the target
  /// leader commits it.
  static String describePauses(String storeLogs) throws IOException {
    var proposed = latestBySource(PROPOSED, storeLogs);
    var pauses = new ArrayList<Long>();
    latestBySource(COMMITTED, storeLogs)
        .forEach((source, end) -> {
          var start = proposed.get(source);
          if (start != null) {
            pauses.add(end - start);
          }
        });
    if (pauses.isEmpty()) {
      throw new IOException("the store logs show no merge; raise --seconds");
    }
    pauses.sort(Comparator.naturalOrder());
    int count = pauses.size();
    return "%d merges stopped writes for p50 %d ms, p99 %d ms, at most %d ms"
        .formatted(
            count,
            pauses.get((count - 1) / 2),
            pauses.get((int) Math.round(count * 0.99) - 1),
            pauses.getLast());
  }

  private static Map<String, Long> latestBySource(Pattern event, String logs) {
    var millis = new HashMap<String, Long>();
    event
        .matcher(logs)
        .results()
        .forEach(line -> millis.merge(line.group(1), LogTime.epochMillis(line.group()), Math::max));
    return millis;
  }
}
