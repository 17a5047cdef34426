package dev.cairn.it.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.OfficialClient;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.Replica;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kvproto.metapb.PeerRole;
import kvproto.pdpb.Region;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Permanently loses two of five stores. Regions with two of their three replicas there are
/// unavailable, with a clear error, until unsafe recovery runs.
final class LostQuorumIT {
  @RegisterExtension static final ClusterExtension CLUSTER = ClusterExtension.inProcess(5);

  private static final int PAIRS = 120;

  /// PD's default `region-schedule-limit`.
  private static final int MOVES_MAX = 2048;

  @Test
  void unsafeRecoveryRestoresAllRegions(TestReporter reporter, @TempDir Path log) {
    var cluster = CLUSTER.cluster();
    cluster.splitAndScatter(
        IntStream.iterate(10, i -> i < PAIRS, i -> i + 10).mapToObj(LostQuorumIT::key).toList());
    try (var client = cluster.client()) {
      for (int i = 0; i < PAIRS; i++) {
        client.raw().put(shaded(key(i)), shaded("v" + i));
      }
    }
    assertThat(Ctl.checkRegions(cluster).output())
        .as("all replicas are equal")
        .contains("No problems: PD and the stores agree");

    assertThat(
            cluster
                .cairn("log", "start", "--storage", log.toString(), "--flush-interval", "1s")
                .code())
        .isZero();
    long checkpoint = timestamp(cluster);
    // Balancing could move a replica away between the choice of the stores and their death.
    Ctl.run(cluster, "config", "set", "region-schedule-limit", "0").assertSuccess();
    cluster.awaitSettled();
    // Scattering need not leave a Region on every pair of stores.
    var pair = cluster.replicas(ByteString.EMPTY).stream().limit(2).map(Replica::address).toList();
    var failing =
        cluster.stores().stream().filter(store -> pair.contains(store.address())).toList();
    var lost = failing.stream().map(store -> cluster.storeId(store)).collect(Collectors.toSet());
    var stuck = regionsLosingQuorum(cluster, lost);
    assertThat(stuck).as("Regions with two replicas on stores %s", lost).isNotEmpty();
    failing.forEach(store -> store.process().kill());
    Ctl.run(cluster, "config", "set", "region-schedule-limit", "" + MOVES_MAX).assertSuccess();
    var left = cluster.stores().stream().filter(store -> !failing.contains(store)).toList();
    RealCluster.awaiting("a store reports Regions without a leader")
        .until(() -> left.stream().anyMatch(store -> store.status("/ready/raft-leaders") == 503));

    // An unacknowledged write may still be applied, so use a key that is not checked later.
    var stuckKey = key(0, stuck.getFirst()) + "/other";
    try (var impatient = OfficialClient.connectWithShortTimeout(cluster.pd().address());
        var client = cluster.client()) {
      assertThatThrownBy(() -> impatient.raw().put(shaded(stuckKey), shaded("x")))
          .as("the official client times out")
          .isInstanceOf(RuntimeException.class);
      assertErrorNamesLostStores(cluster, stuckKey, lost);
      RealCluster.awaiting("surviving leaders report down peers to PD")
          .untilAsserted(() -> assertThat(Ctl.run(cluster, "region").output()).contains("(down "));
      runUnsafeRecovery(cluster, lost, reporter);
      assertReadersFail(cluster, checkpoint, log);
      for (int i = 0; i < PAIRS; i++) {
        assertThat(client.raw().get(shaded(key(i)))).as(key(i)).contains(shaded("v" + i));
        client.raw().put(shaded(key(i)), shaded("w" + i));
      }
    }
    RealCluster.awaiting("three replicas of every Region on the surviving stores")
        .until(() ->
            cluster.pdView().regions().stream()
                .allMatch(region -> isFullyReplicated(region, lost)));
    assertThat(Ctl.checkRegions(cluster).output()).contains("No problems: PD and the stores agree");
    RealCluster.awaiting("all surviving stores are ready")
        .until(() -> left.stream().allMatch(store -> store.status("/ready?level=full") == 200));
  }

  private static void assertReadersFail(RealCluster cluster, long checkpoint, Path log) {
    var watch =
        cluster.cairn("watch", "--from", "" + checkpoint, "--until", "" + timestamp(cluster));
    assertThat(watch.output()).contains("an unsafe recovery has changed the history");
    assertThat(watch.code()).isEqualTo(1);
    RealCluster.awaiting("the log backup task fails")
        .untilAsserted(() ->
            assertThat(cluster.cairn("log", "status").output())
                .contains("failed", "unsafe recovery", "take a full backup"));
    var stored = cluster.cairn("log", "status", "--storage", log.toString());
    assertThat(stored.output()).contains("the log ends at", "unsafe recovery");
    assertThat(stored.code()).isEqualTo(1);
  }

  private static long timestamp(RealCluster cluster) {
    try (var client = OfficialClient.connectTransactional(cluster.pd().address())) {
      return client.timestamp();
    }
  }

  private static void runUnsafeRecovery(
      RealCluster cluster, Set<Long> lost, TestReporter reporter) {
    var names = lost.stream().sorted().map(String::valueOf).collect(Collectors.joining(","));
    var line = List.of("ctl", "unsafe-recovery", names, "--pd", cluster.pdAddresses());
    assertThat(Command.cairnProcess(cluster.home(), line))
        .as("without confirmation")
        .satisfies(unconfirmed -> assertThat(unconfirmed.code()).isEqualTo(1))
        .satisfies(unconfirmed ->
            assertThat(unconfirmed.output()).contains("Cancelled; nothing was changed."));
    var done = Ctl.run(cluster, "unsafe-recovery", names, "--yes");
    reporter.publishEntry("unsafe-recovery", done.output());
    assertThat(done.output()).contains("Unsafe recovery finished: every Region has a quorum");
    assertThat(done.code()).isZero();
  }

  private static List<Region> regionsLosingQuorum(RealCluster cluster, Set<Long> lost) {
    return cluster.pdView().regions().stream()
        .filter(region ->
            region.getRegion().getPeersList().stream()
                    .filter(peer -> lost.contains(peer.getStoreId()))
                    .count()
                >= 2)
        .toList();
  }

  /// A key of the Region.
  private static String key(int i, Region region) {
    var start = region.getRegion().getStartKey().toStringUtf8();
    return start.isEmpty() ? key(i) : start;
  }

  private static void assertErrorNamesLostStores(RealCluster cluster, String key, Set<Long> lost) {

    RealCluster.awaiting("an error for " + key + " that names the lost stores")
        .until(() -> {
          var line =
              List.of("raw", "put", key, "x", "--timeout", "3", "--pd", cluster.pd().address());
          var put = Command.cairn(line);
          var output = put.output();
          return put.code() == 1
              && output.contains("has lost its quorum")
              && lost.stream()
                  .allMatch(store ->
                      output.matches("(?s).*store " + store + " at [0-9.:]+ \\(silent since .*"));
        });
  }

  private static boolean isFullyReplicated(Region region, Set<Long> lost) {
    var peers = region.getRegion().getPeersList();
    return region.getLeader().getId() != 0
        && region.getPendingPeersCount() == 0
        && peers.size() == 3
        && peers.stream()
            .noneMatch(
                peer -> lost.contains(peer.getStoreId()) || peer.getRole() != PeerRole.Voter);
  }

  private static String key(int number) {
    return "k%03d".formatted(number);
  }

  private static org.tikv.shade.com.google.protobuf.ByteString shaded(String text) {
    return org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8(text);
  }
}
