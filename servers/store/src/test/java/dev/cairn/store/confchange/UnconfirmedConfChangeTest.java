package dev.cairn.store.confchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnconfirmedConfChangeTest {
  private static final Peer ONE = new Peer(1, 10, Peer.Role.VOTER);
  private static final Peer TWO = new Peer(2, 20, Peer.Role.VOTER);

  private final UnconfirmedConfChange changing = new UnconfirmedConfChange();

  private static Region of(Peer... peers) {
    return new Region(7, KeyRange.ALL, new Epoch(1, 1), List.of(peers));
  }

  @Test
  void aNewLeaderTreatsEarlierChangesAsUnconfirmed() {
    assertThat(changing.isUnconfirmed()).isTrue();
    changing.confirm();
    changing.reset();
    assertThat(changing.isUnconfirmed()).isTrue();
  }

  @Test
  void aRemovedPeerIsNotifiedOnceAQuorumKnows() {
    changing.confirm();
    changing.onApplied(of(ONE, TWO), of(ONE), ONE.id());
    assertThat(changing.isUnconfirmed()).isTrue();
    assertThat(changing.confirm()).containsExactly(TWO);
    assertThat(changing.isUnconfirmed()).isFalse();
    assertThat(changing.confirm()).isEmpty();
  }

  @Test
  void aRemovedLeaderDoesNotNotifyItself() {
    changing.onApplied(of(ONE, TWO), of(TWO), ONE.id());
    assertThat(changing.confirm()).isEmpty();
  }

  @Test
  void pendingRemovalNoticesAreDroppedOnALeaderChange() {
    changing.onApplied(of(ONE, TWO), of(ONE), ONE.id());
    changing.reset();
    assertThat(changing.confirm()).isEmpty();
  }
}
