package dev.cairn.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the `/ready` checks that need several processes or OS limits, by causing and then healing
/// the real fault. The server module's StoreReadinessTest covers the others.
final class ReadyIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(1).pds(3).inProcess(RealCluster::pds));

  private static void await(Member member, String path, int status) {
    RealCluster.awaiting(member.name() + " responds to " + path + " with " + status)
        .until(() -> member.status(path) == status);
  }

  @Test
  void aPdWithoutAMajorityKnowsNoLeader() {
    var cluster = CLUSTER.cluster();
    var left = cluster.pds().getFirst();
    await(left, "/ready?level=full", 200);
    var others = cluster.pds().subList(1, 3);
    others.forEach(pd -> pd.process().kill());
    await(left, "/ready/leader", 503);
    assertThat(left.status("/ready")).isEqualTo(503);
    assertThat(left.status("/livez")).isEqualTo(200);
    cluster.start();
    await(left, "/ready?level=full", 200);
  }

  @Test
  void aNewPdLeaderIsNotReadyUntilRegionsReport() {
    var cluster = CLUSTER.cluster();
    cluster.members().forEach(member -> member.process().kill());
    cluster.pds().forEach(pd -> pd.process().start());
    RealCluster.awaiting("a PD leader without Region heartbeats")
        .until(() -> cluster.pds().stream().anyMatch(pd -> pd.status("/ready/regions") == 503));
    cluster.start();
    cluster.pds().forEach(pd -> await(pd, "/ready?level=full", 200));
  }

  /// Lowers the process's file descriptor limit to just above its current usage.
  @Test
  void tooManyOpenFiles() throws IOException {
    var store = CLUSTER.cluster().stores().getFirst();
    await(store, "/ready/file-descriptors", 200);
    var limit = limit(store);
    // Counts again for each attempt, because connections and files come and go.
    RealCluster.awaiting("too many open files are reported")
        .until(() -> {
          try (var files = Files.list(Path.of("/proc/" + store.process().pid() + "/fd"))) {
            // Usage is then above 95%, but the store still has some descriptors to work with.
            setLimit(store, files.count() * 100 / 96);
          }
          return store.status("/ready/file-descriptors") == 503;
        });
    setLimit(store, limit);
    await(store, "/ready/file-descriptors", 200);
  }

  private static long limit(Member member) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + member.process().pid() + "/limits")).stream()
        .filter(line -> line.startsWith("Max open files"))
        .mapToLong(line -> Long.parseLong(line.split(" {2,}", -1)[1].strip()))
        .findFirst()
        .orElseThrow();
  }

  private static void setLimit(Member member, long files) {
    Command.run("prlimit --pid %d --nofile=%d:".formatted(member.process().pid(), files))
        .assertSuccess();
  }
}
