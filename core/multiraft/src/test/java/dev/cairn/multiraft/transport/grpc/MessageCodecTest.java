package dev.cairn.multiraft.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.DiskUsage;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupResolvedTs;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import kvproto.eraftpb.MessageType;
import kvproto.eraftpb.Snapshot;
import kvproto.eraftpb.SnapshotMetadata;
import kvproto.raft_serverpb.RaftMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class MessageCodecTest {
  private static final int KINDS = 10;
  private static final Set<MessageType> KNOWN =
      Set.of(
          MessageType.MsgAppend,
          MessageType.MsgAppendResponse,
          MessageType.MsgHeartbeat,
          MessageType.MsgHeartbeatResponse,
          MessageType.MsgRequestVote,
          MessageType.MsgRequestVoteResponse,
          MessageType.MsgRequestPreVote,
          MessageType.MsgRequestPreVoteResponse,
          MessageType.MsgSnapshot,
          MessageType.MsgTimeoutNow,
          MessageType.MsgReadIndex,
          MessageType.MsgReadIndexResp);

  private final Random random = new Random(7);

  /// Usually small, but sometimes any 64-bit value, since numbers on the wire are unsigned.
  private long number() {
    return switch (random.nextInt(4)) {
      case 0 -> 0;
      case 1 -> random.nextInt(100);
      case 2 -> random.nextLong();
      default -> random.nextLong() >>> 1;
    };
  }

  private Message message(int kind) {
    long from = number();
    long to = number();
    long term = number();
    boolean flag = random.nextBoolean();
    return switch (kind) {
      case 0 -> new Message.Append(from, to, term, number(), number(), entries(), number());
      case 1 ->
          new Message.AppendReply(from, to, term, number(), flag, number(), number(), number());
      case 2 -> new Message.Heartbeat(from, to, term, number(), number(), number());
      case 3 -> new Message.HeartbeatReply(from, to, term, number(), number());
      case 4 ->
          new Message.VoteRequest(
              from, to, term, flag, number(), number(), random.nextBoolean(), number(), number());
      case 5 ->
          new Message.VoteReply(from, to, term, flag, random.nextBoolean(), number(), number());
      case 6 ->
          new Message.InstallSnapshot(
              from, to, term, new SnapshotMeta(number(), number(), configuration()));
      case 7 -> new Message.TimeoutNow(from, to, term);
      case 8 -> new Message.ReadIndexRequest(from, to, term, number());
      case 9 -> new Message.ReadIndexReply(from, to, term, number(), number());
      default -> throw new IllegalArgumentException("kind " + kind);
    };
  }

  private List<Entry> entries() {
    var entries = new ArrayList<Entry>();
    for (int i = random.nextInt(5); i > 0; i--) {
      var data = new byte[random.nextInt(50)];
      random.nextBytes(data);
      var kind = random.nextBoolean() ? EntryKind.NORMAL : EntryKind.CHANGE;
      entries.add(new Entry(number(), number(), kind, data));
    }
    return entries;
  }

  private ConfState configuration() {
    var voters = PeerSet.EMPTY;
    var outgoing = PeerSet.EMPTY;
    var learners = PeerSet.EMPTY;
    var learnersNext = PeerSet.EMPTY;
    for (long peer = 1; peer < 12; peer++) {
      switch (random.nextInt(6)) {
        case 0 -> voters = voters.with(peer);
        case 1 -> outgoing = outgoing.with(peer);
        case 2 -> {
          voters = voters.with(peer);
          outgoing = outgoing.with(peer);
        }
        case 3 -> learners = learners.with(peer);
        case 4 -> {
          outgoing = outgoing.with(peer);
          learnersNext = learnersNext.with(peer);
        }
        default -> {}
      }
    }
    boolean autoLeave = !outgoing.isEmpty() && random.nextBoolean();
    return new ConfState(voters, outgoing, learners, learnersNext, autoLeave);
  }

  private GroupMessage.OfRaft addressed(Message message) {
    var keys = message instanceof Message.VoteRequest ? keys() : null;
    return new GroupMessage.OfRaft(number(), peer(), peer(), randomEpoch(), message, keys, null);
  }

  private KeyRange keys() {
    var start = Key.of("from " + random.nextInt(10));
    return new KeyRange(start, random.nextBoolean() ? Key.EMPTY : Key.of("to " + number()));
  }

  private PeerRef peer() {
    return new PeerRef(number(), number(), random.nextBoolean());
  }

  private MessageEpoch randomEpoch() {
    var usages = DiskUsage.values();
    return new MessageEpoch(number(), number(), usages[random.nextInt(usages.length)]);
  }

  private static GroupMessage roundTrip(GroupMessage message)
      throws InvalidProtocolBufferException {
    var decoded =
        MessageCodec.decode(
            RaftMessage.parseFrom(MessageCodec.encode(message).toByteArray()), null);
    assertThat(decoded).as("decoded " + message).isNotNull();
    return decoded;
  }

  @Test
  void everyRaftMessageRoundTrips() throws InvalidProtocolBufferException {
    var seen = new HashSet<Class<?>>();
    for (int i = 0; i < 500 * KINDS; i++) {
      var message = addressed(message(i % KINDS));
      seen.add(message.message().getClass());
      assertThat(roundTrip(message)).isEqualTo(message);
    }
    assertThat(seen).containsExactlyInAnyOrder(Message.class.getPermittedSubclasses());
  }

  @Test
  void aTombstoneMessageRoundTrips() throws InvalidProtocolBufferException {
    var message = new GroupMessage.Removed(number(), peer(), peer(), randomEpoch());
    assertThat(roundTrip(message)).isEqualTo(message);
  }

  @Test
  void aRequestForFilesRoundTrips() throws InvalidProtocolBufferException {
    var message =
        new GroupMessage.EntryFiles(2, peer(), peer(), randomEpoch(), number(), new byte[] {7, 1});
    assertThat(roundTrip(message)).usingRecursiveComparison().isEqualTo(message);
  }

  @Test
  void aRequestToDestroyARangeRoundTrips() throws InvalidProtocolBufferException {
    var range = new KeyRange(Key.of("a"), Key.of("b"));
    var message =
        new GroupMessage.DestroyRange(2, peer(), peer(), randomEpoch(), number(), number(), range);
    assertThat(roundTrip(message)).isEqualTo(message);
  }

  @Test
  void aMergedMessageRoundTrips() throws InvalidProtocolBufferException {
    var message = new GroupMessage.Merged(number(), peer(), peer(), randomEpoch(), number());
    assertThat(roundTrip(message)).isEqualTo(message);
  }

  @Test
  void hibernateMessagesRoundTrip() throws InvalidProtocolBufferException {
    for (var kind : GroupMessage.Hibernate.Kind.values()) {
      var message =
          new GroupMessage.Hibernate(
              number(), peer(), peer(), randomEpoch(), kind, number(), number());
      assertThat(roundTrip(message)).isEqualTo(message);
    }
    var alive =
        new GroupMessage.StoreAlive(
            peer(),
            peer(),
            new StoreStatus(
                    1_200,
                    true,
                    "zürich",
                    DiskUsage.ALREADY_FULL,
                    StoreStatus.PdConnection.UNKNOWN,
                    0,
                    StoreStatus.Phase.SERVING)
                .withDebt(37));
    assertThat(roundTrip(alive)).isEqualTo(alive);
    for (var pd : StoreStatus.PdConnection.values()) {
      var message = new GroupMessage.StoreAlive(alive.from(), alive.to(), alive.status().with(pd));
      assertThat(roundTrip(message)).isEqualTo(message);
    }
  }

  @Test
  void theStatusAndTheLeaseHaveTheBytesOfEarlierReleases() {
    var status = new StoreStatus(-1, false, "z").with(StoreStatus.PdConnection.LOST).withDebt(40);
    assertThat(hex(new GroupMessage.StoreAlive(peer(), peer(), status)))
        .endsWith("d8b518ffffffffffffffffff01e0b51800eab518017aa8b61802b0b61828");
    assertThat(hex(addressed(new Message.Heartbeat(1, 2, 7, 8, 8, 1)).withLease(900)))
        .endsWith("f0b5188407");
  }

  private static String hex(GroupMessage message) {
    return HexFormat.of().formatHex(MessageCodec.encode(message).toByteArray());
  }

  @Test
  void aHeartbeatAnnouncesALeaseOrNone() throws InvalidProtocolBufferException {
    var plain = addressed(new Message.Heartbeat(1, 2, 7, 8, 8, 1));
    assertThat(roundTrip(plain.withLease(1_000))).isEqualTo(plain.withLease(1_000));
    assertThat(MessageCodec.encode(plain).getCairnLeaseMs()).isZero();
    assertThat(roundTrip(plain)).isEqualTo(plain);
  }

  @Test
  void aHeartbeatReplyPromisesALeaseOrNone() throws InvalidProtocolBufferException {
    var plain = addressed(new Message.HeartbeatReply(1, 2, 7, 1, 8));
    assertThat(roundTrip(plain.withLease(9_000))).isEqualTo(plain.withLease(9_000));
    assertThat(roundTrip(plain)).isEqualTo(plain);
  }

  @Test
  void aReadIntentRoundTrips() throws InvalidProtocolBufferException {
    for (var ranges : List.of(List.<KeyRange>of(), List.of(keys(), KeyRange.ALL))) {
      var intent = new ReadIntent(1 + random.nextInt(100), ranges);
      var request = new Message.ReadIndexRequest(number(), number(), number(), number());
      var message =
          new GroupMessage.OfRaft(
              number(), peer(), peer(), randomEpoch(), request, null, intent, null, 0);
      assertThat(roundTrip(message)).isEqualTo(message);
    }
  }

  @Test
  void aReadIndexRejectionRoundTrips() throws InvalidProtocolBufferException {
    var message =
        new GroupMessage.ReadIndexRejected(
            number(), peer(), peer(), randomEpoch(), number(), new byte[] {1, 2});
    assertThat(roundTrip(message)).usingRecursiveComparison().isEqualTo(message);
  }

  @Test
  void resolvedTsRoundTrips() throws InvalidProtocolBufferException {
    var groups =
        List.of(
            new GroupResolvedTs(number(), number(), number(), number(), number()),
            new GroupResolvedTs(7, 1, 2, 3, 0));
    var message = new GroupMessage.ResolvedTs(peer(), peer(), groups);
    assertThat(roundTrip(message)).isEqualTo(message);
  }

  @Test
  void theFilesOfASnapshotAreAttachedToItsMessage() {
    var received = new ReceivedSnapshot(Path.of("somewhere"), new byte[] {1});
    var message = addressed(message(6));
    assertThat(MessageCodec.decode(MessageCodec.encode(message), received))
        .isEqualTo(
            new GroupMessage.OfRaft(
                message.group(),
                message.from(),
                message.to(),
                message.epoch(),
                message.message(),
                null,
                received));
  }

  @ParameterizedTest
  @EnumSource(MessageType.class)
  void onlyMessagesBetweenPeersAreDecoded(MessageType type) {
    var proto = RaftMessage.newBuilder();
    if (type == MessageType.UNRECOGNIZED) {
      proto.getMessageBuilder().setMsgTypeValue(99);
    } else {
      proto.getMessageBuilder().setMsgType(type);
    }
    var decoded = MessageCodec.decode(proto.build(), null);
    assertThat(decoded != null).isEqualTo(KNOWN.contains(type));
  }

  /// No message from another process may throw on the receiving thread.
  @Test
  void aSnapshotWithAnInvalidConfigurationIsDropped() {
    var both = kvproto.eraftpb.ConfState.newBuilder().addVoters(1).addLearners(1);
    var proto = RaftMessage.newBuilder();
    proto
        .getMessageBuilder()
        .setMsgType(MessageType.MsgSnapshot)
        .setSnapshot(
            Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setConfState(both)));
    assertThat(MessageCodec.decode(proto.build(), null)).isNull();
  }

  @Test
  void aVoteRequestWithAnInvertedKeyRangeIsDropped() {
    var proto =
        RaftMessage.newBuilder()
            .setStartKey(ByteString.copyFromUtf8("b"))
            .setEndKey(ByteString.copyFromUtf8("a"));
    proto.getMessageBuilder().setMsgType(MessageType.MsgRequestVote);
    assertThat(MessageCodec.decode(proto.build(), null)).isNull();
  }
}
