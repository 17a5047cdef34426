package dev.cairn.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.raft.PeerStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SentSnapshotsTest {
  private static final long TERM = 6;

  private final ManualClock clock = new ManualClock();
  private final SentSnapshots sent = new SentSnapshots(clock);

  private static PeerStatus peer(long id, long match) {
    return new PeerStatus(id, PeerStatus.State.PROBING, match, match + 1, match, true, false);
  }

  @Test
  void aSnapshotIsPendingUntilItIsAcknowledgedOrGivenUp() {
    sent.add(2, TERM, 100);
    sent.add(3, TERM, 200);
    var lagging = List.of(peer(2, 5), peer(3, 5), peer(4, 0));
    assertThat(sent.lowestPendingIndex(TERM, lagging)).isEqualTo(100);
    assertThat(sent.lowestPendingIndex(TERM, List.of(peer(2, 100), peer(3, 5)))).isEqualTo(200);
    assertThat(sent.lowestPendingIndex(TERM + 1, lagging)).isEqualTo(Long.MAX_VALUE);
    clock.advance(SentSnapshots.WAIT_MAX);
    assertThat(sent.lowestPendingIndex(TERM, lagging)).isEqualTo(Long.MAX_VALUE);
  }
}
