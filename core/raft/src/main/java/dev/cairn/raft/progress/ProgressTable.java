package dev.cairn.raft.progress;

import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.Joint;
import dev.cairn.raft.quorum.PeerSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The progress of every peer in a configuration, ordered by id.
public final class ProgressTable {
  private final int maxInflight;
  private final List<PeerProgress> peers = new ArrayList<>();
  private Joint quorum = ConfState.EMPTY.quorum();

  /// Empty until [#reconfigure].
  public ProgressTable(int maxInflight) {
    this.maxInflight = maxInflight;
  }

  /// Switches to a configuration: probes new peers from the end of the log and drops removed ones.
  public void reconfigure(ConfState next, long lastIndex) {
    quorum = next.quorum();
    PeerSet members = next.peers();
    peers.removeIf(progress -> !members.contains(progress.peer()));
    for (int i = 0; i < members.size(); i++) {
      long peer = members.get(i);
      boolean learner = !next.isVoter(peer);
      if (i < peers.size() && peers.get(i).peer() == peer) {
        peers.get(i).setLearner(learner);
      } else {
        peers.add(i, new PeerProgress(peer, Math.max(lastIndex, 1), learner, maxInflight));
      }
    }
  }

  /// The peer's progress, or null if it is not a member.
  public @Nullable PeerProgress get(long peer) {
    for (PeerProgress progress : peers) {
      if (progress.peer() == peer) {
        return progress;
      }
    }
    return null;
  }

  /// All peers, ordered by id.
  public List<PeerProgress> all() {
    return Collections.unmodifiableList(peers);
  }

  /// The highest index that is durable on a quorum.
  public long committed() {
    return quorum.committed(this::match);
  }

  /// The peer's match index, 0 if it is not a member.
  public long match(long peer) {
    PeerProgress progress = get(peer);
    return progress == null ? 0 : progress.match();
  }

  /// The highest commit index that a quorum has reported.
  public long knownCommit() {
    return quorum.committed(peer -> {
      PeerProgress progress = get(peer);
      return progress == null ? 0 : progress.committed();
    });
  }

  /// The highest heartbeat round that a quorum acknowledged, counting `self` at round `started`.
  public long confirmedRound(long self, long started) {
    return quorum.committed(peer -> {
      PeerProgress progress = get(peer);
      return peer == self ? started : progress == null ? 0 : progress.answeredRound();
    });
  }

  /// Whether a quorum, including `self`, was active in this period. Starts a new period.
  public boolean checkQuorum(long self) {
    boolean quorumActive =
        quorum.has(peer -> {
          PeerProgress progress = get(peer);
          return peer == self || (progress != null && progress.isActive());
        });
    peers.forEach(PeerProgress::forgetActivity);
    return quorumActive;
  }
}
