package dev.cairn.pd;

import dev.cairn.base.env.Loop;
import dev.cairn.pd.api.grpc.HeartbeatStreams;
import dev.cairn.pd.extension.LeaderCore;
import dev.cairn.pd.extension.TermBuilder;
import dev.cairn.pd.metadata.format.FormatCoordinator;
import dev.cairn.pd.tolerance.Places;
import java.time.Duration;

/// The leader's periodic work on Regions, stores and members.
///
/// Thread: `timer`.
record LeaderTasks(
    PdLeaderServices.Dependencies dependencies,
    LeaderCore core,
    FormatCoordinator formats,
    HeartbeatStreams heartbeats,
    Loop timer) {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration FAST_TICK = Duration.ofMillis(100);
  private static final Duration TSO_TICK = Duration.ofMillis(500);

  void addTo(TermBuilder term) {
    term.every(TICK, () -> MemberRevocations.merge(dependencies.revocations(), core.meta()));
    term.every(TICK, dependencies.shed()::sample);
    term.every(TICK, this::tick);
    term.every(dependencies.config().healthCheck().interval(), this::probeStores);
    term.every(FAST_TICK, () -> heartbeats.send(core.driver().continueScheduling()));
    term.every(TICK, this::tickFormats);
    term.every(TSO_TICK, core.oracle()::updateBoundIfNeeded);
  }

  private void tick() {
    var driver = core.driver();
    heartbeats.send(driver.tick());
    driver.save();
    dependencies
        .memberInfoFetcher()
        .fetchMembers(reported -> timer.execute(() -> core.members().updateLocation(reported)));
    core.members().tick(Places.membersInLeaderZone(driver, dependencies.membership()));
  }

  private void tickFormats() {
    formats.tick();
    dependencies.memberInfoFetcher().fetchFormats(formats);
  }

  private void probeStores() {
    var driver = core.driver();
    var config = dependencies.config().healthCheck();
    var stores = driver.healthCheckTargets();
    core.probes()
        .probe(
            stores,
            config.timeout(),
            responded ->
                timer.execute(() -> driver.recordHealthCheck(stores.keySet(), responded, config)));
  }
}
