package dev.cairn.multiraft.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.multiraft.transport.AddressBook.StoreAddress;
import dev.cairn.multiraft.transport.ByteRateLimiter;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.multiraft.transport.Transport.SnapshotResult;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import io.grpc.CallOptions;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Messages and snapshots that are sent to an address which another store has taken.
@Timeout(60)
final class RecipientTest {
  private static final long CLUSTER = 7;
  private static final PeerRef FROM = new PeerRef(11, 1, false);
  private static final PeerRef TO = new PeerRef(12, 2, false);

  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 1);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final Deque<Runnable> closeActions = new ArrayDeque<>();

  private final BlockingQueue<Throwable> fatalErrors = new LinkedBlockingQueue<>();

  @TempDir private Path dir;

  @AfterEach
  void close() {
    closeActions.forEach(Runnable::run);
    channels.close();
    eventLoops.close();
  }

  private static final class Inbox implements TransportListener {
    private final BlockingQueue<GroupMessage> messages = new LinkedBlockingQueue<>();

    @Override
    public void deliver(GroupMessage message) {
      messages.add(message);
    }

    @Override
    public void onUnreachable(long group, long peer) {}
  }

  private String serve(long cluster, long store, Inbox inbox) throws IOException {
    var receiver =
        new RaftReceiver(
            new Recipient(() -> cluster, store),
            inbox,
            new SnapshotLimits(new ByteRateLimiter(0), 1),
            env,
            dir.resolve(cluster + "-" + store),
            fatalErrors::add);
    closeActions.push(receiver::close);
    var service =
        new TikvGrpc.TikvImplBase() {
          @Override
          public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done) {
            return receiver.batchRaft(done);
          }

          @Override
          public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done) {
            return receiver.snapshot(done);
          }
        };
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .build()
            .start();
    closeActions.push(server::shutdownNow);
    return "127.0.0.1:" + server.getPort();
  }

  /// A transport whose lookups return these addresses in turn, and then always the last.
  private GrpcTransport transport(String... addresses) {
    var lookups = new AtomicInteger();
    var transport =
        new GrpcTransport(
            () -> CLUSTER,
            (_, found) -> {
              int index = Math.min(lookups.getAndIncrement(), addresses.length - 1);
              found.accept(new StoreAddress.At(addresses[index]));
            },
            channels,
            new ByteRateLimiter(0),
            env,
            LinkConfig.DEFAULT);
    transport.attach(new Inbox());
    closeActions.push(transport::close);
    return transport;
  }

  @Test
  void aLinkLeavesTheWrongStoreAndTheWrongCluster() throws IOException, InterruptedException {
    var foreign = new Inbox();
    var right = new Inbox();
    var transport =
        transport(serve(CLUSTER, 3, new Inbox()), serve(8, 2, foreign), serve(CLUSTER, 2, right));
    do {
      transport.send(new GroupMessage.StoreAlive(FROM, TO, StoreStatus.UNKNOWN));
      transport.flush();
    } while (right.messages.poll(10, TimeUnit.MILLISECONDS) == null);
    assertThat(foreign.messages).isEmpty();
  }

  @Test
  void aSnapshotForAnotherStoreOrClusterFails() throws IOException {
    var wrong = new Inbox();
    assertThat(sendSnapshot(serve(CLUSTER, 3, wrong))).isEqualTo(SnapshotResult.FAILED);
    assertThat(sendSnapshot(serve(8, 2, wrong))).isEqualTo(SnapshotResult.FAILED);
    assertThat(wrong.messages).isEmpty();
    assertThat(sendSnapshot(serve(CLUSTER, 2, new Inbox()))).isEqualTo(SnapshotResult.DELIVERED);
  }

  @Test
  void aDamagedLastChunkEndsOnlyItsStream() throws IOException {
    var address = serve(CLUSTER, 2, new Inbox());
    var channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    closeActions.push(channel::shutdownNow);
    var call = channel.newCall(TikvGrpc.getSnapshotMethod(), CallOptions.DEFAULT);
    var damaged =
        SnapshotChunk.newBuilder().setData(ByteString.copyFromUtf8("no checksum")).build();
    assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(call, damaged))
        .hasMessageContaining("checksum mismatch");
    assertThat(sendSnapshot(address)).isEqualTo(SnapshotResult.DELIVERED);
    assertThat(fatalErrors).isEmpty();
  }

  private SnapshotResult sendSnapshot(String address) throws IOException {
    Files.writeString(ReceivedSnapshot.fileIn(dir, 0), "data");
    var meta = new SnapshotMeta(9, 6, ConfState.of(PeerSet.of(11, 12), PeerSet.of()));
    var install = new Message.InstallSnapshot(FROM.id(), TO.id(), 6, meta);
    var result = new CompletableFuture<SnapshotResult>();
    transport(address)
        .sendSnapshot(
            new GroupMessage.OfRaft(5, FROM, TO, MessageEpoch.ZERO, install, null, null),
            new OutgoingSnapshot(dir, 1, new byte[0]),
            result::complete);
    return result.join();
  }
}
