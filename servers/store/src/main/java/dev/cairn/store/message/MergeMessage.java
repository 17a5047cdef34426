package dev.cairn.store.message;

import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.store.command.CommitMerge;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.LocalPeerState;
import java.util.Optional;

/// The messages of a merge. Those between source and target stay within one store.

public sealed interface MergeMessage extends PeerMessage {
  /// For the source: its PrepareMerge at `index` is applied.
  record Prepared(long index, LocalPeerState state) implements MergeMessage {}

  /// From source to target: propose `commit`, if this peer is the leader.
  record ProposeCommit(CommitMerge commit) implements MergeMessage {}

  /// For the target: apply has reached `commit` at `position` and waits for the source.
  record AwaitSource(CommitMerge commit, ApplyState position) implements MergeMessage {}

  /// From target to source: apply the log up to `commit`, then stop.
  record CatchUpLogs(CommitMerge commit, long target) implements MergeMessage {}

  /// From source to target: the source has stopped in this state, and its data is complete.
  record SourceStopped(LocalPeerState source) implements MergeMessage {}

  /// For the target: its CommitMerge at `index` is applied.
  record Committed(long index, LocalPeerState state, Region source) implements MergeMessage {}

  /// For the source: the merge into `target`, then at epoch `stamp`, was committed without this
  /// peer.
  record MergedElsewhere(long target, MessageEpoch stamp) implements MergeMessage {}

  /// PD's view of the target, requested after [MergedElsewhere].
  record MergedTargetFromPd(MessageEpoch stamp, Optional<Region> target) implements MergeMessage {}

  /// PD's view of the target of a pending merge, requested because it has no peer on this store.
  record PendingTargetFromPd(Optional<Region> target) implements MergeMessage {}
}
