package dev.cairn.store.snapshot;

import dev.cairn.base.env.Clock;
import dev.cairn.raft.PeerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The snapshots that a leader has begun to send. If it dropped the entries after one, the peer
/// would need the next snapshot at once, and might never catch up.
///
/// Thread: the peer's poller.
final class SentSnapshots {
  /// A peer may fail before it acknowledges its snapshot.
  static final Duration WAIT_MAX = Duration.ofMinutes(5);

  private final Clock clock;
  private final Map<Long, Sent> byPeer = new TreeMap<>();

  private record Sent(long term, long index, long nanos) {}

  SentSnapshots(Clock clock) {
    this.clock = clock;
  }

  /// Records a snapshot that covers at least the entries through `index`.
  void add(long peer, long term, long index) {
    expire();
    byPeer.put(peer, new Sent(term, index, clock.monotonicNanos()));
  }

  /// The lowest index of those of this term that are not acknowledged yet, or [Long#MAX_VALUE].
  long lowestPendingIndex(long term, List<PeerStatus> peers) {
    expire();
    long lowest = Long.MAX_VALUE;
    for (var peer : peers) {
      var sent = byPeer.get(peer.peer());
      if (sent != null && sent.term == term && peer.match() < sent.index) {
        lowest = Math.min(lowest, sent.index);
      }
    }
    return lowest;
  }

  private void expire() {
    long now = clock.monotonicNanos();
    byPeer.values().removeIf(sent -> now - sent.nanos >= WAIT_MAX.toNanos());
  }
}
