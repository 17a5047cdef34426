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
  MessageEpoch epoch();

  /// A Raft protocol message.
  ///
  /// @param keys for a vote request: the group's key range as the sender knows it, for a receiver
  ///   that does not have the group yet
  /// @param intent for a ReadIndexRequest: the timestamp and ranges to be read, if the leader's
  ///   store must check them
  /// @param snapshot for an InstallSnapshot that has arrived at this store: its files
  /// @param leaseMillis for a Heartbeat: the longest lease that the sender takes in this term. For
  ///   a HeartbeatReply: the lease during which the sender will not vote. 0 if it does not say.
  record OfRaft(
      long group,
      PeerRef from,
      PeerRef to,
      MessageEpoch epoch,
      Message message,
      @Nullable KeyRange keys,
      @Nullable ReadIntent intent,
      @Nullable ReceivedSnapshot snapshot,
      int leaseMillis)
      implements GroupMessage {
    /// Creates a message without a read intent or a lease.
    public OfRaft(
        long group,
        PeerRef from,
        PeerRef to,
        MessageEpoch epoch,
        Message message,
        @Nullable KeyRange keys,
        @Nullable ReceivedSnapshot snapshot) {
      this(group, from, to, epoch, message, keys, null, snapshot, 0);
    }

    /// The same message, announcing a lease of that length.
    public OfRaft withLease(int millis) {
      return new OfRaft(group, from, to, epoch, message, keys, intent, snapshot, millis);
    }
  }

  /// The response to a ReadIndexRequest whose read intent the leader's store rejected.
  ///
  /// @param requestId the request id
  /// @param reason for the reader; opaque to the transport
  @SuppressWarnings("ArrayRecordComponent") // read once, never compared
  record ReadIndexRejected(
      long group, PeerRef from, PeerRef to, MessageEpoch epoch, long requestId, byte[] reason)
      implements GroupMessage {}

  /// Store-to-store message with the resolved ts of groups that the sender leads. Its group is 0.
  record ResolvedTs(PeerRef from, PeerRef to, List<GroupResolvedTs> groups)
      implements GroupMessage {
    public ResolvedTs {
      groups = List.copyOf(groups);
    }

    @Override
    public long group() {
      return 0;
    }

    @Override
    public MessageEpoch epoch() {
      return MessageEpoch.ZERO;
    }
  }

  /// A message of the hibernation protocol, which stops an idle group's ticks.
  ///
  /// The leader sends [Hibernate.Kind#REQUEST] to all other peers. An idle peer hibernates at once
  /// and agrees; the leader hibernates when all have agreed. A peer that needs the leader wakes it
  /// up. A hibernated peer periodically sends [Hibernate.Kind#CHECK_STALE_PEER], because it may
  /// have missed its own removal.
  ///
  /// @param term the sender's term
  /// @param index the sender's last log index
  record Hibernate(
      long group, PeerRef from, PeerRef to, MessageEpoch epoch, Kind kind, long term, long index)
      implements GroupMessage {
    /// The message type.
    public enum Kind {
      /// The leader is idle and asks the peer to hibernate.
      REQUEST,
      /// The peer is idle too and has hibernated.
      RESPONSE,
      /// Wakes up the recipient.
      WAKE_UP,
      /// Stale peer check: a hibernated peer asks its last known leader whether it is still a
      /// member.
      CHECK_STALE_PEER
    }
  }

  /// Store-to-store liveness heartbeat that covers all groups the two share. Its group is 0.
  record StoreAlive(PeerRef from, PeerRef to, StoreStatus status) implements GroupMessage {
    @Override
    public long group() {
      return 0;
    }

    @Override
    public MessageEpoch epoch() {
      return new MessageEpoch(0, 0, status.diskUsage());
    }
  }

  /// Names the files that belong to a log entry. As a message, it asks the recipient for them. It
  /// also heads the stream that carries them; see [Transport#sendFiles]. Needs format level 3.
  ///
  /// @param index the entry's index; 0 if it is not proposed yet
  /// @param entry the entry's data; opaque to the transport
  @SuppressWarnings("ArrayRecordComponent") // read once, never compared
  record EntryFiles(
      long group, PeerRef from, PeerRef to, MessageEpoch epoch, long index, byte[] entry)
      implements GroupMessage {}

  /// Asks the leader to propose the deletion of all data in `range`, which has an end. Needs format
  /// level 4.
  ///
  /// @param term the sender's term
  /// @param index an index that the sender had applied before it saw data in the range
  record DestroyRange(
      long group,
      PeerRef from,
      PeerRef to,
      MessageEpoch epoch,
      long term,
      long index,
      KeyRange range)
      implements GroupMessage {}

  /// The group no longer exists: it was merged into `target`.
  record Merged(long group, PeerRef from, PeerRef to, MessageEpoch epoch, long target)
      implements GroupMessage {}

  /// The recipient is not a member as of the message's epoch and must destroy itself.
  record Removed(long group, PeerRef from, PeerRef to, MessageEpoch epoch)
      implements GroupMessage {}
}
