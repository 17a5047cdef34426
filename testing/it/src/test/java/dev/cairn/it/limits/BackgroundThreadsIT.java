package dev.cairn.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class BackgroundThreadsIT {
  private static final int NICE_FIELD = 16;

  @Test
  void onlyTheOptimizingCompilerAndCompactionsHaveALowerPriority() {
    try (var cluster = RealCluster.withStores(0).start();
        var store = cluster.newStore("store").process()) {
      store.useJvmOptions(List.of("-XX:TieredStopAtLevel=4"));
      store.start();
      RealCluster.awaiting("lower priorities")
          .untilAsserted(() ->
              assertThat(loweredThreads(Path.of("/proc/" + store.pid())))
                  .containsExactly("C2 CompilerThre", "rocksdb:low"));
    }
  }

  private static Set<String> loweredThreads(Path process) throws IOException {
    int normal = nice(Files.readString(process.resolve("stat")));
    var names = new TreeSet<String>();
    try (var threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (var thread : threads) {
        try {
          var stat = Files.readString(thread.resolve("stat"));
          if (nice(stat) > normal) {
            names.add(stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')')));
          }
        } catch (IOException _) {
          // The thread has ended.
        }
      }
    }
    return names;
  }

  private static int nice(String stat) {
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
  }
}
