package dev.cairn.store.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.LocalPeerState;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PeerLifecycleTest {
  private static final Region REGION = new Region(1, KeyRange.ALL, new Epoch(1, 1), List.of());
  private static final PeerLifecycle RUNNING = new PeerLifecycle.Running();
  private static final PeerLifecycle APPLYING =
      new PeerLifecycle.ApplyingSnapshot(
          new LocalPeerState(LocalPeerState.Phase.NORMAL, REGION, 2), null, false);
  private static final PeerLifecycle STOPPED = new PeerLifecycle.Stopped();
  private static final PeerLifecycle DESTROYING = new PeerLifecycle.Destroying(REGION);
  private static final List<PeerLifecycle> STATES = List.of(RUNNING, APPLYING, STOPPED, DESTROYING);

  @Test
  void aRunningPeerCanStopButInstallsNoSnapshotWithoutClaimingItsRange() {
    assertThat(STATES).filteredOn(RUNNING::allows).containsExactly(STOPPED, DESTROYING);
  }

  @Test
  void aPeerCannotStopWhileASnapshotIsBeingInstalled() {
    assertThat(STATES).filteredOn(APPLYING::allows).containsExactly(RUNNING, APPLYING);
  }

  @Test
  void stoppingIsFinal() {
    assertThat(STATES).noneMatch(STOPPED::allows).noneMatch(DESTROYING::allows);
  }
}
