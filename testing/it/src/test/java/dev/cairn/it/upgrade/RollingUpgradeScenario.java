package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.HashSet;
import kvproto.pdpb.GetGCSafePointRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/// Upgrades three PDs and three stores from a release, one at a time and under load.
abstract class RollingUpgradeScenario {
  private final ReleasedBuild release;
  private final RealCluster cluster;
  private final Upgrader mixed;

  RollingUpgradeScenario(ReleasedBuild release, RealCluster cluster) {
    this.release = release;
    this.cluster = cluster;
    this.mixed = new Upgrader(release, cluster);
  }

  @Test
  void noAcknowledgedWriteIsLost(TestReporter reporter) {
    // GC runs at both levels.
    mixed.ctl("config set gc-life-time 30s");
    mixed.ctl("config set merge-schedule-limit 0");
    var stores = cluster.stores();
    try (var load = UpgradeLoad.withBank(cluster)) {
      load.awaitProgress();
      beforeUpgrade();
      mixed.upgrade(stores.get(0), load);
      cluster.pds().forEach(pd -> mixed.upgrade(pd, load));
      mixed.upgrade(stores.get(1), load);
      awaitGcRounds();
      mixed.assertReleasedLevel();

      mixed.ctl("format-level hold " + release.level());
      assertWatchedAcross(() -> mixed.upgrade(stores.get(2), load));
      mixed.assertReleasedLevel();

      var pd = cluster.pdLeader();
      mixed.downgrade(stores.get(0), load);
      mixed.downgrade(pd, load);
      mixed.ctl("format-level release");
      mixed.upgrade(stores.get(0), load);
      mixed.assertReleasedLevel();

      mixed.upgrade(pd, load);
      mixed.awaitActiveLevel(FormatLevel.SUPPORTED);
      awaitGcRounds();
      load.awaitProgress();
      assertThat(mixed.increment()).isEqualTo(1);
      load.stopAndCheck();
      load.verify(cluster);
      afterLoad(load);

      if (mixed.levelRises()) {
        assertReleasedBinaryCannotJoin();
        assertReleasedBinaryRefusesTheDirectories();
      } else {
        mixed.assertAllAlive();
        cluster.members().forEach(member -> member.process().kill());
      }
      cluster.start();
      load.verify(cluster);
      mixed.ctl("region --check");
      reporter.publishEntry("load", load.toString());
    }
  }

  /// A watch misses nothing.
  private void assertWatchedAcross(Runnable lastUpgrade) {
    mixed.ctl("config set gc-life-time 10m");
    try (var client = cluster.cairnClient().connect();
        var watch = client.watch(Range.prefix("watched"))) {
      assertThat(watch.poll(Duration.ofSeconds(1))).isEmpty();
      client.txn().execute(txn -> txn.put("watched", "1"));
      lastUpgrade.run();
      assertThat(watch.poll(RealCluster.DEADLINE).orElseThrow().changes())
          .hasToString("[watched=1]");
    }
    mixed.ctl("config set gc-life-time 30s");
  }

  /// Starts features that only this release has.
  void beforeUpgrade() {}

  /// Checks those features, once all members are upgraded and the load has stopped.
  void afterLoad(UpgradeLoad load) {}

  /// Waits for two safe point advances: stores run GC for the first during the wait for the second.
  private void awaitGcRounds() {
    var seen = new HashSet<Long>();
    RealCluster.awaiting("two GC rounds")
        .until(() -> {
          var request = GetGCSafePointRequest.newBuilder().setHeader(cluster.pdView().header());
          seen.add(cluster.pdView().stub().getGCSafePoint(request.build()).getSafePoint());
          return seen.size() > 2;
        });
  }

  private void assertReleasedBinaryCannotJoin() {
    var store = cluster.newStore("old-store");
    assertReleasedBinaryFails(
        store, "supports format level " + release.level() + ", but the cluster requires");
    assertReleasedBinaryFails(
        cluster.newPd("old-pd"), "PD 'old-pd' supports format level " + release.level());
  }

  private void assertReleasedBinaryRefusesTheDirectories() {
    mixed.assertAllAlive();
    cluster.members().forEach(member -> member.process().kill());
    var level = "at format level " + FormatLevel.SUPPORTED;
    for (var member : cluster.members()) {
      assertReleasedBinaryFails(member, "data directory " + member.dataDir(), level);
      member.process().useCurrentBuild();
    }
  }

  private void assertReleasedBinaryFails(Member member, String... messages) {
    try (var process = member.process()) {
      int before = process.output().length();
      process.useClassPath(release.classPath());
      process.start();
      assertThat(process.awaitExit(RealCluster.DEADLINE)).isEqualTo(1);
      assertThat(process.output().substring(before)).contains(messages);
    }
  }
}
