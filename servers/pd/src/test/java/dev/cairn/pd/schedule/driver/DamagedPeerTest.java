package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Two Regions on three stores. Only the first Region is ever damaged.
final class DamagedPeerTest {
  private static final Duration A_WHILE = Duration.ofMinutes(2);

  private final MultiRegionCluster cluster = new MultiRegionCluster(3, 2, 100).run(A_WHILE);
  private final Set<Long> first = Set.of(cluster.regions().getFirst().id());

  private List<Long> votersOfFirst() {
    assertThat(cluster.stores(Peer.Role.VOTER).getLast()).containsExactly(1L, 2L, 3L);
    return cluster.stores(Peer.Role.VOTER).getFirst();
  }

  @Test
  void aDamagedLeaderIsRemovedAndReturnsOnceItsFileIsGone() {
    long leader = cluster.regions().getFirst().leader().store();
    cluster.damage(leader, first).run(A_WHILE);
    assertThat(votersOfFirst()).hasSize(2).doesNotContain(leader);

    cluster.damage(leader, Set.of()).run(A_WHILE);
    assertThat(votersOfFirst()).containsExactlyInAnyOrder(1L, 2L, 3L);
  }

  @Test
  void theOnlyHealthyPeerStays() {
    cluster.damage(1, first).damage(2, first).run(A_WHILE);
    assertThat(votersOfFirst()).containsExactly(3L);
  }

  @Test
  void nothingIsRemovedIfAllPeersAreDamaged() {
    cluster.damage(1, first).damage(2, first).damage(3, first).run(A_WHILE);
    assertThat(votersOfFirst()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void nothingIsRemovedWhileTheOnlyHealthyPeerIsDown() {
    cluster.kill(3).run(A_WHILE);
    cluster.damage(1, first).damage(2, first).run(A_WHILE);
    assertThat(votersOfFirst()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aDamagedPeerThatTheQuorumNeedsStaysButDoesNotLead() {
    cluster.kill(3).run(A_WHILE);
    long leader = cluster.regions().getFirst().leader().store();

    cluster.damage(leader, first).run(A_WHILE);

    assertThat(votersOfFirst()).containsExactly(1L, 2L, 3L);
    assertThat(cluster.regions().getFirst().leader().store()).isNotEqualTo(leader);
  }
}
