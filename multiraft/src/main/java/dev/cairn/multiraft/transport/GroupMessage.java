package dev.cairn.multiraft.transport;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.raft.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message between peers of a Raft group, or between stores (group 0).
public sealed interface GroupMessage {
  /// The Raft group id.
  long group();

  /// The sender.
  PeerRef from();

  /// The recipient.
  PeerRef to();

  /// The sender's epoch and disk usage.
  GroupStamp stamp();

  /// A Raft protocol message.
  ///
  /// @param keys for a vote request: the group's key range as the sender knows it, for a receiver
  ///   that does not have the group yet
  /// @param intent for a ReadIndexRequest: the timestamp and ranges to be read, if the leader's
  ///   store must check them
  /// @param received for an InstallSnapshot that has arrived at this store: its files
  record OfRaft(
      long group,
      PeerRef from,
      PeerRef to,
      GroupStamp stamp,
      Message message,
      @Nullable KeyRange keys,
      @Nullable ReadIntent intent,
      @Nullable ReceivedSnapshot received)
      implements GroupMessage {
    /// Creates a message without a read intent.
    public OfRaft(
        long group,
        PeerRef from,
        PeerRef to,
        GroupStamp stamp,
        Message message,
        @Nullable KeyRange keys,
        @Nullable ReceivedSnapshot received) {
      this(group, from, to, stamp, message, keys, null, received);
    }
  }

  /// The response to a ReadIndexRequest whose read intent the leader's store rejected.
  ///
  /// @param read the request id
  /// @param why for the reader; opaque to the transport
  @SuppressWarnings("ArrayRecordComponent") // read once, never compared
  record ReadHeld(long group, PeerRef from, PeerRef to, GroupStamp stamp, long read, byte[] why)
      implements GroupMessage {}

  /// Store-to-store message with the resolved ts of groups that the sender leads. Its group is 0.
  record Resolved(PeerRef from, PeerRef to, List<ResolvedGroup> groups) implements GroupMessage {
    public Resolved {
      groups = List.copyOf(groups);
    }

    @Override
    public long group() {
      return 0;
    }

    @Override
    public GroupStamp stamp() {
      return GroupStamp.ZERO;
    }
  }

  /// A message of the hibernation protocol, which stops an idle group's ticks.
  ///
  /// The leader sends [Rest.Kind#ASK] to all other peers. An idle peer hibernates at once and
  /// agrees; the leader hibernates when all have agreed. A peer that needs the leader wakes it up.
  /// A hibernated peer periodically sends [Rest.Kind#CHECK], because it may have missed its own
  /// removal.
  ///
  /// @param term the sender's term
  /// @param index the sender's last log index
  record Rest(
      long group, PeerRef from, PeerRef to, GroupStamp stamp, Kind kind, long term, long index)
      implements GroupMessage {
    /// The message type.
    public enum Kind {
      /// The leader is idle and asks the peer to hibernate.
      ASK,
      /// The peer is idle too and has hibernated.
      AGREE,
      /// Wakes up the recipient.
      WAKE,
      /// Stale peer check: a hibernated peer asks its last known leader whether it is still a
      /// member.
      CHECK
    }
  }

  /// Store-to-store liveness heartbeat that covers all groups the two share. Its group is 0.
  record Alive(PeerRef from, PeerRef to, StoreStatus status) implements GroupMessage {
    @Override
    public long group() {
      return 0;
    }

    @Override
    public GroupStamp stamp() {
      return GroupStamp.ZERO;
    }
  }

  /// The group no longer exists: it was merged into `target`.
  record Merged(long group, PeerRef from, PeerRef to, GroupStamp stamp, long target)
      implements GroupMessage {}

  /// The recipient is not a member as of the message's epoch and must destroy itself.
  record Removed(long group, PeerRef from, PeerRef to, GroupStamp stamp) implements GroupMessage {}
}
