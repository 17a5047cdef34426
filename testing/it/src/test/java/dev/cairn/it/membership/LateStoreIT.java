package dev.cairn.it.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
import dev.cairn.it.load.Corpus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import kvproto.metapb.PeerRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Cold-starts a cluster with PD metadata from before one store joined. That store registers late
/// and catches up without any further restart.
final class LateStoreIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(1);

  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(1);

  @Test
  void anUnregisteredStoreGetsMessagesOnceItRegisters() throws IOException {
    var cluster = CLUSTER.cluster();
    var pd = cluster.pd();
    var first = cluster.stores().getFirst();
    var second = cluster.newStore("second");
    var late = cluster.newStore("late");
    second.process().runInProcess();
    late.process().runInProcess();
    try (var secondProcess = second.process();
        var lateProcess = late.process()) {
      secondProcess.start();
      awaitReplicas(cluster, 2);
      pd.process().stop(RealCluster.DEADLINE);
      var oldMetadata = cluster.home().resolve("old-metadata");
      copy(pd.dataDir(), oldMetadata);
      startPd(cluster);
      lateProcess.start();
      awaitReplicas(cluster, 3);
      write(cluster, "before/");

      first.process().kill();
      secondProcess.kill();
      lateProcess.kill();
      pd.process().kill();
      pd.wipe();
      copy(oldMetadata, pd.dataDir());
      startPd(cluster);
      first.process().start();
      secondProcess.start();
      write(cluster, "without the third/");
      assertThat(cluster.pdView().stores()).hasSize(2);

      lateProcess.start();
      cluster.awaitServing(late, RealCluster.DEADLINE);
      RealCluster.awaiting("the late store has caught up")
          .atMost(CATCH_UP_TIMEOUT)
          .untilAsserted(() -> {
            cluster.channels().retryNow();
            var sums = cluster.replicas(ByteString.EMPTY).stream().map(Replica::checksum).toList();
            assertThat(sums).hasSize(3).allMatch(sum -> !sum.hasRegionError());
            assertThat(sums).allMatch(sum -> sum.equals(sums.getFirst()));
          });
      assertThat(first.process().output() + secondProcess.output())
          .contains("store is not registered with PD yet")
          .doesNotContain("store was removed");
    }
  }

  /// Waits for PD, because a store exits if it finds no PD in time and a busy machine starts
  /// slowly.
  private static void startPd(RealCluster cluster) {
    cluster.pd().process().start();
    RealCluster.awaiting("PD responds")
        .until(() -> {
          cluster.channels().retryNow();
          return !cluster.pdView().stores().isEmpty();
        });
  }

  private static void awaitReplicas(RealCluster cluster, int count) {
    RealCluster.awaiting(count + " replicas")
        .until(() -> {
          cluster.channels().retryNow();
          var region = cluster.pdView().region(ByteString.EMPTY);
          return region.getPendingPeersCount() == 0
              && region.getRegion().getPeersList().stream()
                      .filter(peer -> peer.getRole() == PeerRole.Voter)
                      .count()
                  == count;
        });
  }

  private static void write(RealCluster cluster, String prefix) {
    RealCluster.awaiting("a successful write")
        .ignoreExceptions()
        .until(() -> {
          try (var client = cluster.client()) {
            client.raw().batchPut(Corpus.random(prefix, 7, 1_000));
          }
          return true;
        });
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        var target = to.resolve(from.relativize(file));
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.copy(file, target);
        }
      }
    }
  }
}
