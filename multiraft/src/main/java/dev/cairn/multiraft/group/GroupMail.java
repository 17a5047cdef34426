package dev.cairn.multiraft.group;

import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.SnapshotStatus;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What a group finds in its mailbox.
public sealed interface GroupMail {
  /// A message from another peer.
  record FromPeer(GroupMessage.OfRaft message) implements GroupMail {}

  /// Another peer speaks of resting.
  record Rest(GroupMessage.Rest message) implements GroupMail {}

  /// A store that has a peer of the group is silent, or was removed: the group must not rest.
  ///
  /// @param isSilent whether nothing has come from it for longer than an election timeout; to be
  ///   asked when the mail is read, for messages of the store may have been read before it
  record StoreSilent(long store, BooleanSupplier isSilent) implements GroupMail {}

  /// Something for the owner's logic.
  record Command(Object command) implements GroupMail {}

  /// What the node's outputs up to this number asked to be written is durable; 0 for what the owner
  /// asked for.
  record Durable(long output) implements GroupMail {}

  /// The apply worker has something to tell the owner's logic, or only that it has come further
  /// (null).
  record Applied(@Nullable Object result) implements GroupMail {}

  /// Entries that the leader of `term` wanted for a follower have been read from the disk.
  record Prefetched(long term, List<Entry> entries) implements GroupMail {}

  /// A snapshot's data is installed and durable.
  record Installed(SnapshotMeta meta) implements GroupMail {}

  /// How sending a snapshot to a peer ended.
  record SnapshotSent(long peer, SnapshotStatus status) implements GroupMail {}

  /// A message to the peer could not be delivered.
  record Unreachable(long peer) implements GroupMail {}

  /// The peer's store was removed: nobody will ever answer for it. To be told to each new leader.
  record Gone(long peer) implements GroupMail {}
}
