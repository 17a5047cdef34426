package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.util.Collections;
import java.util.List;

/// Moves the members of a cluster between a release and this build, one at a time.
record MixedCluster(ReleasedBuild release, RealCluster cluster) {
  /// What the marker file of a data directory has once the level has risen.
  static final String MARK = "format-level=" + FormatLevel.SUPPORTED;

  /// Three PDs and three stores of the release. Only the PDs are started.
  static RealCluster releasedCluster(ReleasedBuild release, List<String> storeArguments) {
    var classPath = release.classPath();
    var cluster = RealCluster.withPds(3, Collections.nCopies(3, storeArguments));
    cluster.members().forEach(member -> member.process().useClassPath(classPath));
    new MixedCluster(release, cluster).startPds();
    return cluster;
  }

  /// Before the stores: a released store exits if it finds no PD in time, and six JVMs start slowly
  /// on a small machine.
  void startPds() {
    cluster.pds().forEach(pd -> pd.process().start());
    RealCluster.awaiting("a PD leader")
        .until(() -> {
          cluster.channels().retryNow();
          return !cluster.pdView().leader().isEmpty();
        });
  }

  void upgrade(Member member, UpgradeLoad load) {
    member.process().useCurrentBuild();
    restart(member, load);
  }

  void downgrade(Member member, UpgradeLoad load) {
    member.process().useClassPath(release.classPath());
    restart(member, load);
  }

  private void restart(Member member, UpgradeLoad load) {
    assertAllAlive();
    member.process().stop(RealCluster.DEADLINE);
    cluster.start();
    RealCluster.awaiting(member.name() + " is ready")
        .until(() -> member.status("/ready?level=full") == 200);
    load.awaitProgress();
  }

  void assertAllAlive() {
    assertThat(cluster.members()).allMatch(member -> member.process().isAlive(), "alive");
  }

  /// Whether this build supports a higher format level than the release.
  boolean levelRises() {
    return !release.level().equals(FormatLevel.SUPPORTED);
  }

  void awaitActiveLevel(FormatLevel level) {
    RealCluster.awaiting("format level " + level)
        .until(() -> ctl("format-level").contains("active " + level));
  }

  void assertReleasedLevel() {
    RealCluster.awaiting("every member's report")
        .until(() -> !ctl("format-level").contains("unknown"));
    assertThat(ctl("format-level"))
        .contains("active " + release.level() + ", required " + release.level());
    if (levelRises()) {
      for (var member : cluster.members()) {
        assertThat(member.dataDir().resolve("CAIRN")).content().doesNotContain(MARK);
      }
    }
  }

  /// Adds 1 to a counter with a function, which needs format level 3.
  long increment() {
    try (var client = CairnClients.patient(cluster.pdAddresses()).connect()) {
      return client.functions().add("counter", 1);
    }
  }

  /// The output of `cairn ctl`, retried while PD has no leader.
  String ctl(String arguments) {
    return RealCluster.awaiting("ctl " + arguments)
        .until(() -> Ctl.run(cluster, arguments.split(" ", -1)), command -> command.code() == 0)
        .output();
  }
}
