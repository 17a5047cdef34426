package dev.cairn.store.message;

import dev.cairn.store.pd.RegionScheduleCommand;
import java.util.Set;

/// A message for a peer, other than a Raft message.
public sealed interface PeerMessage
    permits WriteMessage,
        IngestMessage,
        ReadMessage,
        SplitMessage,
        MergeMessage,
        TransferMessage,
        LifecycleMessage,
        LogMessage,
        PeerMessage.Schedule,
        PeerMessage.SendHeartbeat,
        PeerMessage.EnterForceLeader,
        PeerMessage.YieldToSnapshot,
        PeerMessage.Observe {
  /// An operator step from PD, for the leader.
  record Schedule(RegionScheduleCommand command) implements PeerMessage {}

  /// Sends a Region heartbeat to PD, if this peer is the leader.
  record SendHeartbeat() implements PeerMessage {}

  /// Unsafe recovery: elect this peer without the peers on the failed stores.
  record EnterForceLeader(Set<Long> failedStores) implements PeerMessage {
    public EnterForceLeader {
      failedStores = Set.copyOf(failedStores);
    }
  }

  /// A snapshot of the Region that this one was merged into will replace this peer's data.
  record YieldToSnapshot() implements PeerMessage {}

  /// Attaches an observer of applied writes.
  record Observe(ApplyObserver observer) implements PeerMessage {}
}
