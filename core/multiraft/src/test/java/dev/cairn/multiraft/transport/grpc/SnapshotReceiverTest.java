package dev.cairn.multiraft.transport.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.membership.ConfState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotReceiverTest {
  private static final PeerRef ONE = new PeerRef(1, 11, false);
  private static final PeerRef TWO = new PeerRef(2, 12, true);

  private final Disk disk = SystemEnv.create().disk();
  private final List<GroupMessage> delivered = new ArrayList<>();
  private int ends;

  @TempDir
  @SuppressWarnings("NullAway.Init")
  private Path root;

  @SuppressWarnings("NullAway.Init")
  private Path directory;

  @SuppressWarnings("NullAway.Init")
  private SnapshotReceiver receiver;

  @BeforeEach
  void begin() {
    directory = root.resolve("arriving");
    var inbound =
        new TransportListener() {
          @Override
          public void deliver(GroupMessage message) {
            delivered.add(message);
          }

          @Override
          public void onUnreachable(long group, long peer) {
            throw new UnsupportedOperationException("nothing is sent here");
          }
        };
    receiver = new SnapshotReceiver(disk, directory, inbound, () -> ends++);
  }

  private static SnapshotChunk headerChunk(Message message) {
    var proto =
        MessageCodec.encode(
            new GroupMessage.OfRaft(7, ONE, TWO, MessageEpoch.ZERO, message, null, null))
            .toBuilder();
    proto.getMessageBuilder().getSnapshotBuilder().setData(ByteString.copyFromUtf8("header"));
    return SnapshotChunk.newBuilder().setMessage(proto).build();
  }

  private static SnapshotChunk installSnapshotChunk() {
    return headerChunk(
        new Message.InstallSnapshot(1, 2, 6, new SnapshotMeta(9, 6, ConfState.ofVoters(1))));
  }

  private static SnapshotChunk dataChunk(int file, String content) {
    return SnapshotChunk.newBuilder()
        .setData(ChunkCodec.encode(file, ChunkCodec.allocate().put(content.getBytes(UTF_8))))
        .build();
  }

  private void assertAborted() {
    assertThat(ends).isEqualTo(1);
    assertThat(delivered).isEmpty();
    assertThat(directory).doesNotExist();
    assertThat(receiver.add(dataChunk(0, "late"))).isEqualTo("snapshot transfer was aborted");
    assertThat(receiver.complete()).isEqualTo("snapshot transfer was aborted");
  }

  @Test
  void aSnapshotThatHasArrivedIsDeliveredWithItsFiles() throws IOException {
    assertThat(receiver.add(installSnapshotChunk())).isNull();
    assertThat(receiver.add(dataChunk(0, "some "))).isNull();
    assertThat(receiver.add(dataChunk(0, "more"))).isNull();
    assertThat(receiver.add(dataChunk(1, "other"))).isNull();
    assertThat(delivered).isEmpty();
    assertThat(receiver.complete()).isNull();
    assertThat(ends).isEqualTo(1);
    var message = (GroupMessage.OfRaft) delivered.getFirst();
    assertThat(message.message()).isInstanceOf(Message.InstallSnapshot.class);
    var received = message.snapshot();
    assertThat(received).isNotNull();
    assertThat(new String(received.header(), UTF_8)).isEqualTo("header");
    assertThat(Files.readString(received.file(0))).isEqualTo("some more");
    assertThat(Files.readString(received.file(1))).isEqualTo("other");
  }

  @Test
  void aCorruptChunkAbortsTheTransfer() {
    receiver.add(installSnapshotChunk());
    receiver.add(dataChunk(0, "sound"));
    var broken = dataChunk(0, "broken").getData().toByteArray();
    broken[broken.length - 1]++;
    assertThat(
            receiver.add(SnapshotChunk.newBuilder().setData(ByteString.copyFrom(broken)).build()))
        .isEqualTo("snapshot chunk checksum mismatch");
    assertAborted();
  }

  @Test
  void aSkippedFileAbortsTheTransfer() {
    receiver.add(installSnapshotChunk());
    receiver.add(dataChunk(0, "first"));
    assertThat(receiver.add(dataChunk(2, "third")))
        .isEqualTo("out-of-order snapshot chunk: file 2 after file 0");
    assertAborted();
  }

  @Test
  void aChunkBeforeTheMessageAbortsTheTransfer() {
    assertThat(receiver.add(dataChunk(0, "early")))
        .isEqualTo("out-of-order snapshot chunk: file 0 after file -1");
    assertAborted();
  }

  @Test
  void aStreamWithoutAMessageIsRejected() {
    assertThat(receiver.complete()).isEqualTo("snapshot stream has no Raft message");
    assertAborted();
  }

  @Test
  void filesSentWithANonSnapshotMessageAreDeleted() {
    receiver.add(headerChunk(new Message.TimeoutNow(1, 2, 6)));
    receiver.add(dataChunk(0, "stray"));
    assertThat(receiver.complete())
        .isEqualTo("snapshot stream's Raft message is not a valid MsgSnapshot");
    assertAborted();
  }

  @Test
  void filesSentWithATombstoneMessageAreDeleted() {
    receiver.add(
        SnapshotChunk.newBuilder()
            .setMessage(RaftMessage.newBuilder().setIsTombstone(true))
            .build());
    receiver.add(dataChunk(0, "stray"));
    assertThat(receiver.complete())
        .isEqualTo("snapshot stream's Raft message is not a valid MsgSnapshot");
    assertAborted();
  }

  @Test
  void anAbortedTransferLeavesNoFiles() {
    receiver.add(installSnapshotChunk());
    receiver.add(dataChunk(0, "half"));
    receiver.abort();
    receiver.abort();
    assertAborted();
  }
}
