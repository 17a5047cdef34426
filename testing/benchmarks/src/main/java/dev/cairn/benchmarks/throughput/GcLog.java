package dev.cairn.benchmarks.throughput;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/// The garbage collector logs of the stores.
final class GcLog {
  /// ZGC logs its pauses only with the tag `phases`.
  static final String JVM_OPTION = "-Xlog:gc,gc+phases:file=%p.gc:timemillis:filecount=0";

  private static final Pattern GC_PAUSE =
      Pattern.compile("(?m)^\\[(\\d+)ms\\].* Pause .* ([\\d.]+)ms$");

  private GcLog() {}

  /// The longest pause of any store's garbage collector since a wall clock time.
  static double longestPauseMillis(Workspace workspace, CairnCluster cluster, long sinceMillis)
      throws IOException {
    double longest = 0;
    for (var store : cluster.stores()) {
      var log = Files.readString(workspace.directory().resolve(store.process().pid() + ".gc"));
      for (var pause = GC_PAUSE.matcher(log); pause.find(); ) {
        if (Long.parseLong(pause.group(1)) >= sinceMillis) {
          longest = Math.max(longest, Double.parseDouble(pause.group(2)));
        }
      }
    }
    return longest;
  }
}
