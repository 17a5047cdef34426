package dev.cairn.multiraft.transport;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.raft.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one peer of a group tells another.
public sealed interface GroupMessage {
  /// The group.
  long group();

  /// Who sends it.
  PeerRef from();

  /// Whom it is for.
  PeerRef to();

  /// Which description of the group the sender has.
  GroupStamp stamp();

  /// A message of the Raft algorithm.
  ///
  /// @param keys with a request for a vote: the keys of the group, as far as the sender knows them,
  ///   for a receiver who does not know the group yet
  /// @param intent with a ReadIndexRequest: what is going to be read, if the leader's store is to
  ///   know
  /// @param received for an InstallSnapshot that has arrived here: the files that came with it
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
    /// For messages that come without an intent.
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

  /// The answer to a ReadIndexRequest whose intent the leader's store objects to.
  ///
  /// @param read the request's id
  /// @param why for the reader; nobody in between reads it
  @SuppressWarnings("ArrayRecordComponent") // read once, into an answer
  record ReadHeld(long group, PeerRef from, PeerRef to, GroupStamp stamp, long read, byte[] why)
      implements GroupMessage {}

  /// From store to store, of groups that the sender leads: up to which moment each is complete. Its
  /// group is 0.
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

  /// About letting time stand still for the group until somebody wants something of it. A leader
  /// asks all others ([Rest.Kind#ASK]); who has nothing left to do rests at once and agrees; once
  /// all have, the leader rests too. Who is disturbed and needs the leader wakes it. Who rests asks
  /// it now and then whether all is as it was ([Rest.Kind#CHECK]): it may have slept through its
  /// removal.
  ///
  /// @param term the sender's
  /// @param index the end of its log
  record Rest(
      long group, PeerRef from, PeerRef to, GroupStamp stamp, Kind kind, long term, long index)
      implements GroupMessage {
    /// What the sender says.
    public enum Kind {
      /// I have nothing left to do; have you?
      ASK,
      /// Neither have I, and rest.
      AGREE,
      /// Wake up.
      WAKE,
      /// I rest, and you lead, as far as I know: am I still one of yours?
      CHECK
    }
  }

  /// From store to store, for all groups that they share: I am here. Its group is 0.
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

  /// The group has ended: what it was is part of the group `target` now.
  record Merged(long group, PeerRef from, PeerRef to, GroupStamp stamp, long target)
      implements GroupMessage {}

  /// The receiver is no member any more, as of `stamp`: it shall remove itself.
  record Removed(long group, PeerRef from, PeerRef to, GroupStamp stamp) implements GroupMessage {}
}
