package dev.cairn.it.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Etcdctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.PauseMonitor;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.cluster.TransientException;
import dev.cairn.it.load.TimestampLoad;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Adds and removes PD members while the cluster runs.
final class PdMembersIT {
  @RegisterExtension
  static final ClusterExtension CLUSTER =
      new ClusterExtension(RealCluster.withStores(3).pds(3).inProcess(RealCluster::stores));

  /// Generous; the actual pause is reported.
  private static final Duration PAUSE_MAX = Duration.ofSeconds(20);

  private static final Pattern LEADER_CHANGE_OR_TIMEOUT =
      Pattern.compile("no leader|not leader|bad leader transferee|timed out|deadline exceeded");

  @Test
  void allThreeMembersAreReplacedWithoutDisruption(TestReporter reporter) throws Throwable {
    var cluster = CLUSTER.cluster();
    var first = cluster.pds();
    try (var timestamps = new TimestampLoad(cluster)) {
      for (int i = 4; i <= 6; i++) {
        var joining = cluster.joinPd("pd-" + i);
        awaitVoter(joining);
        var leader = cluster.awaitPdLeader();
        var leaving = first.contains(leader) ? leader : anyOf(first);
        remove(leaving);
        timestamps.check();
      }
      long all = System.nanoTime();
      timestamps
          .awaiting("timestamps from the new members")
          .until(() -> timestamps.hasProgressedSince(all));
      assertThat(timestamps.longestPause()).isLessThan(PAUSE_MAX);
      reporter.publishEntry("longest pause", timestamps.longestPause().toString());
    }
    // The stores were started with only the removed members' addresses.
    cluster.awaitReplicated();
    assertThat(cluster.pds()).doesNotContainAnyElementsOf(first);
    PauseMonitor.repeatIfDisturbed(cluster, reporter, PdMembersIT::transferLeaderWithEtcdctl);
  }

  private static Member anyOf(List<Member> some) {
    return some.stream()
        .filter(pd -> CLUSTER.cluster().pds().contains(pd))
        .findFirst()
        .orElseThrow();
  }

  private static void awaitVoter(Member pd) {
    RealCluster.awaiting(pd.name() + " to vote")
        .pollInterval(Duration.ofSeconds(1))
        .failFast(pd.name() + " is dead", () -> !pd.process().isAlive())
        .until(() ->
            Ctl.run(CLUSTER.cluster(), "member")
                .output()
                .lines()
                .anyMatch(line -> line.startsWith(pd.name()) && !line.contains("learner")));
  }

  private static void remove(Member pd) {
    var cluster = CLUSTER.cluster();
    // The leader refuses a removal while it has not just heard from enough other members.
    var outcome =
        RealCluster.awaiting("a quorum without " + pd.name())
            .until(
                () -> Ctl.run(cluster, "member", "delete", "name", pd.name()).output(),
                output -> !output.contains("would lose the quorum"));
    assertThat(outcome).contains("removed, pd: " + pd.name());
    assertThat(pd.process().awaitExit(RealCluster.DEADLINE)).isZero();
    assertThat(pd.process().logTail(20)).contains("was removed from its cluster");
    cluster.forgetPd(pd);
    pd.process().start();
    assertThat(pd.process().awaitExit(RealCluster.DEADLINE)).isEqualTo(1);
    assertThat(pd.process().logTail(1))
        .contains("PD '" + pd.name() + "' was removed from its cluster")
        .contains("give --join");
  }

  private static void transferLeaderWithEtcdctl() {
    var cluster = CLUSTER.cluster();
    // Any PD accepts the request, but rejects it while there is no leader or the target lags.
    RealCluster.awaiting("all PDs are ready")
        .until(() -> cluster.pds().stream().allMatch(pd -> pd.status("/ready?level=full") == 200));
    var before = cluster.awaitPdLeader();
    var target = cluster.pds().stream().filter(pd -> !pd.equals(before)).findFirst().orElseThrow();
    var etcdctl = new Etcdctl(before.address());
    var line =
        runOnTheLeader(etcdctl, "member", "list")
            .lines()
            .filter(one -> one.contains(target.name()))
            .findFirst()
            .orElseThrow();
    var id = line.substring(0, line.indexOf(','));
    assertThat(runOnTheLeader(etcdctl, "move-leader", id)).contains("Leadership transferred");
    RealCluster.awaiting(target.name() + " to lead").until(() -> cluster.pdLeader().equals(target));
  }

  private static String runOnTheLeader(Etcdctl etcdctl, String... arguments) {
    try {
      return etcdctl.run(arguments);
    } catch (AssertionError failed) {
      // The message has the output of a command that exited with an error.
      if (LEADER_CHANGE_OR_TIMEOUT.matcher(String.valueOf(failed.getMessage())).find()) {
        throw new TransientException(failed.getMessage(), null);
      }
      throw failed;
    }
  }
}
