package dev.cairn.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.client.Range;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import kvproto.pdpb.GetGCSafePointRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/// Upgrades three PDs and three stores from a release, one at a time and under load.
abstract class RollingUpgradeScenario {
  private static final String MARK = "format-level=" + FormatLevel.SUPPORTED;

  private final ReleasedBuild release;
  private final RealCluster cluster;

  RollingUpgradeScenario(ReleasedBuild release, RealCluster cluster) {
    this.release = release;
    this.cluster = cluster;
  }

  static RealCluster releasedCluster(ReleasedBuild release) {
    var classPath = release.classPath();
    var cluster = RealCluster.withPds(3, 3);
    cluster.members().forEach(member -> member.process().useClassPath(classPath));
    startPds(cluster);
    return cluster;
  }

  /// Before the stores: a released store exits if it finds no PD in time, and six JVMs start slowly
  /// on a small machine.
  private static void startPds(RealCluster cluster) {
    cluster.pds().forEach(pd -> pd.process().start());
    RealCluster.awaiting("a PD leader")
        .until(() -> {
          cluster.channels().retryNow();
          return !cluster.pdView().leader().isEmpty();
        });
  }

  @Test
  void noAcknowledgedWriteIsLost(TestReporter reporter) {
    // GC runs at both levels, since level 2 changes what it writes.
    ctl("config set gc-life-time 30s");
    ctl("config set merge-schedule-limit 0");
    var stores = cluster.stores();
    try (var load = new UpgradeLoad(cluster)) {
      load.awaitProgress();
      beforeUpgrade();
      upgrade(stores.get(0), load);
      cluster.pds().forEach(pd -> upgrade(pd, load));
      upgrade(stores.get(1), load);
      awaitGcRounds();
      assertReleasedLevel();

      ctl("format-level hold " + release.level());
      assertWatchedAcross(() -> upgrade(stores.get(2), load));
      assertReleasedLevel();
      assertThatThrownBy(this::increment).hasMessageContaining("need format level 3");
      var pd = cluster.pdLeader();
      downgrade(stores.get(0), load);
      downgrade(pd, load);
      ctl("format-level release");
      upgrade(stores.get(0), load);
      assertReleasedLevel();

      upgrade(pd, load);
      RealCluster.awaiting("the format level to rise")
          .until(() -> ctl("format-level").contains("active " + FormatLevel.SUPPORTED));
      awaitGcRounds();
      load.awaitProgress();
      assertThat(increment()).isEqualTo(1);
      load.stop();
      load.verify(cluster);
      afterLoad(load);

      if (levelRises()) {
        assertReleasedBinaryCannotJoin();
        assertReleasedBinaryRefusesTheDirectories();
      } else {
        assertAllAlive();
        cluster.members().forEach(member -> member.process().kill());
      }
      startPds(cluster);
      cluster.start();
      load.verify(cluster);
      ctl("region --check");
      reporter.publishEntry("load", load.toString());
    }
  }

  /// A watch waits while a released store leads its Region, and misses nothing.
  private void assertWatchedAcross(Runnable lastUpgrade) {
    ctl("config set gc-life-time 10m");
    try (var client = CairnClients.patient(cluster.pdAddresses()).connect();
        var watch = client.watch(Range.prefix("watched"))) {
      assertThat(watch.poll(Duration.ofSeconds(1))).isEmpty();
      client.txn().execute(txn -> txn.put("watched", "1"));
      lastUpgrade.run();
      assertThat(watch.poll(RealCluster.DEADLINE).orElseThrow().changes())
          .hasToString("[watched=1]");
    }
    ctl("config set gc-life-time 30s");
  }

  private long increment() {
    try (var client = CairnClients.patient(cluster.pdAddresses()).connect()) {
      return client.functions().add("counter", 1);
    }
  }

  /// Starts features that only this release has.
  void beforeUpgrade() {}

  /// Checks those features, once all members are upgraded and the load has stopped.
  void afterLoad(UpgradeLoad load) {}

  private void upgrade(Member member, UpgradeLoad load) {
    member.process().useCurrentBuild();
    restart(member, load);
  }

  private void downgrade(Member member, UpgradeLoad load) {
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

  private void assertAllAlive() {
    assertThat(cluster.members()).allMatch(member -> member.process().isAlive(), "alive");
  }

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

  private boolean levelRises() {
    return !release.level().equals(FormatLevel.SUPPORTED);
  }

  private void assertReleasedLevel() {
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

  private void assertReleasedBinaryCannotJoin() {
    var store = Member.store(cluster.home(), "old-store", cluster.pdAddresses(), List.of());
    assertReleasedBinaryFails(
        store, "supports format level " + release.level() + ", but the cluster requires");
    var join =
        List.of(
            "--peer-urls",
            "http://127.0.0.1:" + FreePorts.next(),
            "--join",
            "http://" + cluster.pd().address());
    assertReleasedBinaryFails(
        Member.pd(cluster.home(), "old-pd", join),
        "PD 'old-pd' supports format level " + release.level());
  }

  private void assertReleasedBinaryRefusesTheDirectories() {
    assertAllAlive();
    cluster.members().forEach(member -> member.process().kill());
    // The first release knows no levels, and quotes the file.
    var level =
        release.level().equals(FormatLevel.LEVEL_1)
            ? MARK
            : "at format level " + FormatLevel.SUPPORTED;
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

  /// The output of `cairn ctl`, retried while PD has no leader.
  private String ctl(String arguments) {
    return RealCluster.awaiting("ctl " + arguments)
        .until(() -> Ctl.run(cluster, arguments.split(" ", -1)), command -> command.code() == 0)
        .output();
  }
}
