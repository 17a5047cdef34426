package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/// The stores' logs of safepoints. A safepoint stops all Java threads, usually for the garbage
/// collector. Its time includes the wait for them to stop.
final class PauseLog {
  static final String JVM_OPTION = "-Xlog:safepoint:file=%p.pauses:timemillis:filecount=0";

  private static final Pattern PAUSE =
      Pattern.compile("(?m)^\\[(\\d+)ms\\] Safepoint .* Total: (\\d+) ns");

  private PauseLog() {}

  /// The longest pause of any store since a wall clock time.
  static double longestMillis(Workspace workspace, CairnCluster cluster, long sinceMillis)
      throws IOException {
    double longest = 0;
    for (var store : cluster.stores()) {
      var log = Files.readString(workspace.directory().resolve(store.process().pid() + ".pauses"));
      for (var pause = PAUSE.matcher(log); pause.find(); ) {
        if (Long.parseLong(pause.group(1)) >= sinceMillis) {
          longest = Math.max(longest, Long.parseLong(pause.group(2)) / 1e6);
        }
      }
    }
    return longest;
  }
}
