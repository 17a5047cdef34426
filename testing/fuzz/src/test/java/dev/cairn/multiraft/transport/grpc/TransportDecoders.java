package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.fuzz.Decoder;
import dev.cairn.fuzz.Samples;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupResolvedTs;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import kvproto.raft_serverpb.RaftMessage;

/// Raft messages and snapshot chunks. Their decoders return null for damaged input, which the
/// transport drops or refuses.
public final class TransportDecoders {
  private static final PeerRef FROM = new PeerRef(5, 1, false);
  private static final PeerRef TO = new PeerRef(6, 2, true);
  private static final MessageEpoch EPOCH = new MessageEpoch(3, 4);

  private TransportDecoders() {}

  public static List<Decoder> all() {
    var messages =
        Stream.concat(raftMessages(), otherMessages())
            .map(message -> MessageCodec.encode(message).toByteArray())
            .toList();
    byte[] chunk =
        ChunkCodec.encode(1, ChunkCodec.allocate().put(Samples.bytes("content"))).toByteArray();
    return List.of(
        new Decoder("raft-message", messages, TransportDecoders::decodeMessage),
        new Decoder("snapshot-chunk", List.of(chunk), TransportDecoders::decodeChunk));
  }

  private static Stream<GroupMessage> raftMessages() {
    var entries = List.of(new Entry(7, 11, EntryKind.NORMAL, Samples.bytes("data")));
    var configuration =
        new ConfState(PeerSet.of(5), PeerSet.of(4, 5), PeerSet.of(6), PeerSet.of(4), true);
    return Stream.of(
            new Message.Append(5, 6, 7, 10, 7, entries, 9),
            new Message.AppendReply(5, 6, 7, 10, true, 8, 6, 9),
            new Message.Heartbeat(5, 6, 7, 9, 9, 1),
            new Message.HeartbeatReply(5, 6, 7, 1, 9),
            new Message.VoteRequest(5, 6, 7, true, 10, 7, true, 9, 7),
            new Message.VoteReply(5, 6, 7, false, true, 9, 7),
            new Message.InstallSnapshot(5, 6, 7, new SnapshotMeta(10, 7, configuration)),
            new Message.TimeoutNow(5, 6, 7),
            new Message.ReadIndexReply(5, 6, 7, 1, 9))
        .map(message -> new GroupMessage.OfRaft(2, FROM, TO, EPOCH, message, Samples.RANGE, null));
  }

  private static Stream<GroupMessage> otherMessages() {
    var read = new Message.ReadIndexRequest(5, 6, 7, 1);
    return Stream.of(
        new GroupMessage.OfRaft(
            2, FROM, TO, EPOCH, read, null, new ReadIntent(100, List.of(Samples.RANGE)), null, 0),
        new GroupMessage.OfRaft(
                2, FROM, TO, EPOCH, new Message.Heartbeat(5, 6, 7, 8, 8, 1), null, null)
            .withLease(1_000),
        new GroupMessage.ReadIndexRejected(2, FROM, TO, EPOCH, 1, Samples.bytes("locked")),
        new GroupMessage.ResolvedTs(FROM, TO, List.of(new GroupResolvedTs(2, 4, 9, 100, 7))),
        new GroupMessage.Hibernate(2, FROM, TO, EPOCH, GroupMessage.Hibernate.Kind.REQUEST, 7, 9),
        new GroupMessage.StoreAlive(FROM, TO, new StoreStatus(3, true, "zone")),
        new GroupMessage.Merged(2, FROM, TO, EPOCH, 8),
        new GroupMessage.EntryFiles(2, FROM, TO, EPOCH, 9, new byte[] {7}),
        new GroupMessage.Removed(2, FROM, TO, EPOCH));
  }

  private static void decodeMessage(byte[] input) {
    try {
      requireDecoded(MessageCodec.decode(RaftMessage.parseFrom(input), null) != null);
    } catch (InvalidProtocolBufferException e) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "gRPC refuses the message", e);
    }
  }

  private static void decodeChunk(byte[] input) {
    if (input.length >= 2 * Integer.BYTES) {
      var chunk = ByteBuffer.wrap(input);
      var _ = ChunkCodec.encode(chunk.getInt(), chunk.position(input.length));
    }
    requireDecoded(ChunkCodec.decode(ByteString.copyFrom(input)) != null);
  }

  private static void requireDecoded(boolean isDecoded) {
    if (!isDecoded) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the transport drops the message");
    }
  }
}
