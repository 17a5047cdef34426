package dev.cairn.store.message;

import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.multiraft.transport.MessageEpoch;
import java.util.List;
import java.util.Optional;

/// The messages that start a peer, detect that it is stale, and destroy it.

public sealed interface LifecycleMessage extends PeerMessage {
  /// Starts an election now, without waiting for the election timeout.
  record Campaign() implements LifecycleMessage {}

  /// Makes a hibernated follower ask its leader whether it is still a member.
  record CheckStale() implements LifecycleMessage {}

  /// This peer removed itself as the leader, and a quorum of the others knows.
  record RemovedSelf() implements LifecycleMessage {}

  /// A peer at epoch `stamp` reports that this one was removed.
  record Removed(MessageEpoch stamp) implements LifecycleMessage {}

  /// PD's view of the Region, requested because the leader is missing.
  record RegionFromPd(Optional<Region> region) implements LifecycleMessage {}

  /// The apply worker cannot continue, because an entry needs corrupt data.
  ///
  /// @param unapplied the callbacks of committed writes that it will not apply
  record ApplyStalled(List<WriteListener> unapplied) implements LifecycleMessage {}

  /// Makes a stalled peer ask PD whether it is still a member.
  record CheckStalled() implements LifecycleMessage {}

  /// The peer's data is deleted or belongs to another Region, so its Raft log can go.
  record DataReleased() implements LifecycleMessage {}
}
