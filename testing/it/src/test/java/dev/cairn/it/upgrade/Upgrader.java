package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;

/// Moves the members of a cluster between a release and this build, one at a time.
record Upgrader(ReleasedBuild release, RealCluster cluster) {
  /// What the marker file of a data directory has once the level has risen.
  static final String MARK = "format-level=" + FormatLevel.SUPPORTED;

  /// Three PDs and three stores of the release.
  static ClusterExtension releasedCluster(ReleasedBuild release, String... storeSettings) {
    return new ClusterExtension(() ->
        RealCluster.withStores(3).pds(3).release(release.classPath()).storeSettings(storeSettings));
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
    cluster.awaitReady(member);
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
    try (var client = cluster.cairnClient().connect()) {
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
