package dev.cairn.store.flow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.store.health.RemoteStoreTracker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FollowerFlowControlTest {
  private static final long REGION = 10;
  private static final long OTHER_REGION = 11;
  private static final int OFFERED = 100;
  private static final StoreStatus HUNG = new StoreStatus(5_000, true, "").withDebt(100);

  private final ManualLoop loop = new ManualLoop();
  private final RemoteStoreTracker remotes =
      new RemoteStoreTracker(loop.clock(), Duration.ofMillis(400));
  private final List<Region> regions =
      List.of(
          region(REGION, voter(1), voter(2), voter(3), new Peer(4, 4, Peer.Role.LEARNER)),
          region(OTHER_REGION, voter(1), voter(2), voter(4)));
  private final FollowerFlowControl flow =
      new FollowerFlowControl(1, remotes, () -> regions, new WritePacer(loop.clock(), () -> loop));

  private static Peer voter(long store) {
    return new Peer(store, store, Peer.Role.VOTER);
  }

  private static Region region(long id, Peer... peers) {
    return new Region(id, KeyRange.ALL, new Epoch(1, 1), List.of(peers), 0);
  }

  private static StoreStatus debt(int percent) {
    return new StoreStatus(1, false, "").withDebt(percent);
  }

  /// Offers a MiB every 5 ms while the stores send these statuses. Returns how many writes passed
  /// after the last update.
  private int passed(int updates, Map<Long, StoreStatus> statuses) {
    int count = 0;
    for (int i = 0; i < updates; i++) {
      statuses.forEach(remotes::update);
      flow.update();
      count = 0;
      for (int write = 0; write < OFFERED; write++) {
        loop.advance(Duration.ofMillis(5));
        count += !flow.isPaced(REGION) || flow.pacer().tryPass(1 << 20) ? 1 : 0;
      }
    }
    return count;
  }

  @Test
  void theRateFollowsTheBetterVoterAndRecoversInSteps() {
    var behind = Map.of(2L, debt(90), 3L, debt(40), 4L, debt(0));
    assertThat(passed(2, behind)).isGreaterThan(90);
    assertThat(passed(20, behind)).isBetween(57, 63);
    assertThat(flow.isPaced(OTHER_REGION)).isFalse();
    var recovered = Map.of(2L, debt(90), 3L, debt(0), 4L, debt(0));
    assertThat(passed(5, recovered)).isBetween(67, 73);
    assertThat(passed(60, recovered)).isEqualTo(OFFERED);
    assertThat(flow.isPaced(REGION)).isFalse();
  }

  @Test
  void oneSlowHungOrDeadFollowerDelaysNothing() {
    assertThat(passed(20, Map.of(2L, debt(0), 3L, debt(100)))).isEqualTo(OFFERED);
    assertThat(passed(20, Map.of(2L, debt(0), 3L, HUNG))).isEqualTo(OFFERED);
    assertThat(passed(20, Map.of(2L, debt(0)))).isEqualTo(OFFERED);
  }

  @Test
  void aFollowerOfAnOlderReleaseCountsAsFreeOfDebt() {
    assertThat(passed(20, Map.of(2L, StoreStatus.UNKNOWN, 3L, debt(100)))).isEqualTo(OFFERED);
  }

  @Test
  void theLastLiveFollowerSlowsWritesDownButNeverStopsThem() {
    assertThat(passed(20, Map.of(2L, HUNG.withDebt(0), 3L, debt(50)))).isBetween(47, 53);
    assertThat(passed(40, Map.of(3L, debt(100)))).isBetween(4, 6);
  }

  @Test
  void theDebtOfSilentFollowersExpires() {
    assertThat(passed(30, Map.of(2L, debt(100), 3L, debt(100)))).isLessThan(10);
    assertThat(passed(60, Map.of())).isEqualTo(OFFERED);
  }
}
