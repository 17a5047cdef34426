package dev.cairn.store.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Settings;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.store.config.ReplicationSettings;
import dev.cairn.store.config.ServerSettings;
import dev.cairn.store.health.RemoteStoreTracker;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Stores 1 and 2 are in zone a, store 3 in zone b. A tick is a second, the timeout four.
final class ZoneCommitRuleTest {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Region REGION =
      new Region(
          7,
          KeyRange.ALL,
          new Epoch(1, 1),
          Stream.of(1, 2, 3).map(id -> new Peer(id, id, Peer.Role.VOTER)).toList());

  private record Tables(ServerSettings server, ReplicationSettings replication) {}

  private Tables config =
      ConfigRecords.with(
          ConfigRecords.defaults(Tables.class),
          "server.labels=zone=a,replication.mode=semi-sync,replication.semi-sync-timeout=4s");
  private final ManualClock clock = new ManualClock(0, 0);
  private final RemoteStoreTracker remotes = new RemoteStoreTracker(clock, TICK);
  private final SemiSync semiSync = new SemiSync(1, Settings.of(() -> config), remotes);
  private final ZoneCommitRule rule = new ZoneCommitRule(7, semiSync);

  ZoneCommitRuleTest() {
    remotes.update(2, new StoreStatus(0, false, "a"));
    remotes.update(3, new StoreStatus(0, false, "b"));
  }

  private long limitAfter(int ticks, long localMatch, long remoteMatch) {
    LongUnaryOperator match = peer -> peer == 3 ? remoteMatch : localMatch;
    for (int i = 0; i < ticks; i++) {
      rule.commitLimit(REGION, localMatch, match);
      rule.tick(REGION, TICK);
    }
    return rule.commitLimit(REGION, localMatch, match);
  }

  @Test
  void aCommitWaitsForTheSecondZoneUntilTheTimeout() {
    assertThat(limitAfter(4, 20, 10)).isEqualTo(10);
    assertThat(semiSync.fallbackRegions()).isEmpty();
    assertThat(limitAfter(1, 20, 10)).isEqualTo(20);
    assertThat(semiSync.fallbackRegions()).containsExactly(7L);
  }

  @Test
  void theFallbackEndsOnlyWhenTheSecondZoneKeepsUp() {
    limitAfter(5, 20, 10);
    assertThat(limitAfter(1, 90, 20)).isEqualTo(90);
    assertThat(limitAfter(1, 95, 90)).isEqualTo(90);
    assertThat(semiSync.fallbackRegions()).isEmpty();
  }

  @Test
  void aZoneThatHasLongBeenSilentIsNotWaitedFor() {
    clock.advanceMonotonic(Duration.ofSeconds(5));
    assertThat(limitAfter(2, 20, 10)).isEqualTo(20);
  }

  @Test
  void aStoreWithoutAZoneIsNoSecondZone() {
    remotes.update(3, StoreStatus.UNKNOWN);
    assertThat(limitAfter(0, 20, 20)).isZero();
    assertThat(limitAfter(2, 20, 20)).isEqualTo(20);
    assertThat(semiSync.fallbackRegions()).containsExactly(7L);
    rule.reset();
    assertThat(semiSync.fallbackRegions()).isEmpty();
  }

  @Test
  void switchingTheModeOffReleasesCommits() {
    assertThat(limitAfter(1, 20, 10)).isEqualTo(10);
    config = ConfigRecords.with(config, "replication.mode=majority");
    assertThat(limitAfter(0, 20, 10)).isEqualTo(20);
  }

  @Test
  void aZoneWhoseDiskHasLongBeenHungIsNotWaitedFor() {
    remotes.update(3, new StoreStatus(5_000, true, "b"));
    assertThat(limitAfter(2, 20, 10)).isEqualTo(20);
  }
}
