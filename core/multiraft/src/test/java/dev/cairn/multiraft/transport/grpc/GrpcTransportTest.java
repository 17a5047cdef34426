package dev.cairn.multiraft.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.multiraft.transport.AddressBook.StoreAddress;
import dev.cairn.multiraft.transport.ByteRateLimiter;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.StoreStatus;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.raft.Message;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import kvproto.raft_serverpb.Done;
import kvproto.tikvpb.BatchRaftMessage;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrpcTransportTest {
  private static final long OTHER = 4;

  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 1);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final FakeAddressBook addresses = new FakeAddressBook();
  private final CountingListener events = new CountingListener();
  private final GrpcTransport transport =
      new GrpcTransport(
          () -> 1, addresses, channels, new ByteRateLimiter(1 << 20), env, LinkConfig.DEFAULT);

  GrpcTransportTest() {
    transport.attach(events);
  }

  @AfterEach
  void close() {
    transport.close();
    channels.close();
    eventLoops.close();
  }

  /// Returns a preset result and counts the lookups.
  private static final class FakeAddressBook implements AddressBook {
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile StoreAddress result = new StoreAddress.Unregistered(OTHER);

    @Override
    public void find(long store, Consumer<StoreAddress> found) {
      lookups.incrementAndGet();
      found.accept(result);
    }
  }

  private static final class CountingListener implements TransportListener {
    private final AtomicInteger unreachable = new AtomicInteger();
    private final AtomicInteger removed = new AtomicInteger();
    private final BlockingQueue<Boolean> connected = new LinkedBlockingQueue<>();

    @Override
    public void onDisconnected(long store) {
      connected.add(false);
    }

    @Override
    public void onConnected(long store) {
      connected.add(true);
    }

    @Override
    public void deliver(GroupMessage message) {}

    @Override
    public void onUnreachable(long group, long peer) {
      unreachable.incrementAndGet();
    }

    @Override
    public void onStoreRemoved(long store) {
      removed.incrementAndGet();
    }
  }

  private void sendStoreAlive() {
    transport.send(
        new GroupMessage.StoreAlive(
            new PeerRef(0, 1, false), new PeerRef(0, OTHER, false), StoreStatus.UNKNOWN));
    transport.flush();
  }

  @Test
  void aRemovedStoreIsLookedUpOnceAndGetsNoMoreMessages() {
    addresses.result = new StoreAddress.Removed();
    for (int i = 0; i < 1_000; i++) {
      sendStoreAlive();
    }
    assertThat(addresses.lookups).hasValue(1);
    assertThat(events.removed).hasValue(1);
    assertThat(events.unreachable.get()).isLessThanOrEqualTo(1);
  }

  @Test
  void anUnregisteredStoreGetsMessagesOnceItRegisters() throws IOException, InterruptedException {
    sendStoreAlive();
    assertThat(events.unreachable).hasValue(1);
    assertThat(transport.unreachableCounts()).containsEntry(OTHER, 1L);
    var arrived = new LinkedBlockingQueue<BatchRaftMessage>();
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Receiver(arrived))
            .build()
            .start();
    try {
      addresses.result = new StoreAddress.At("127.0.0.1:" + server.getPort());
      BatchRaftMessage first = null;
      while (first == null) {
        sendStoreAlive();
        first = arrived.poll(10, TimeUnit.MILLISECONDS);
      }
      assertThat(first.getMsgsCount()).isPositive();
      assertThat(events.removed).hasValue(0);
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void aBrokenConnectionIsReportedWithoutAnotherMessage() throws IOException, InterruptedException {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Receiver(new LinkedBlockingQueue<>()))
            .build()
            .start();
    try {
      addresses.result = new StoreAddress.At("127.0.0.1:" + server.getPort());
      sendStoreAlive();
      assertThat(events.connected.poll(1, TimeUnit.MINUTES)).isTrue();
    } finally {
      server.shutdownNow();
    }
    assertThat(events.connected.poll(1, TimeUnit.MINUTES)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void entriesAreCompressedIfThatIsConfigured(boolean isCompressed)
      throws IOException, InterruptedException {
    var wireBytes = new AtomicLong();
    var arrived = new LinkedBlockingQueue<BatchRaftMessage>();
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Receiver(arrived))
            .addStreamTracerFactory(new ByteCounter(wireBytes))
            .build()
            .start();

    var config = new LinkConfig(_ -> 0, Duration.ofSeconds(1), Duration.ofSeconds(1), isCompressed);
    try (var sender =
        new GrpcTransport(
            () -> 1, addresses, channels, new ByteRateLimiter(1 << 20), env, config)) {
      addresses.result = new StoreAddress.At("127.0.0.1:" + server.getPort());
      var entries = List.of(new Entry(6, 7, EntryKind.NORMAL, new byte[100_000]));
      var message =
          new GroupMessage.OfRaft(
              1,
              new PeerRef(1, 1, false),
              new PeerRef(2, OTHER, false),
              MessageEpoch.ZERO,
              new Message.Append(1, 2, 6, 6, 6, entries, 0),
              null,
              null);
      sender.attach(events);
      sender.send(message);
      sender.flush();
      assertThat(arrived.poll(1, TimeUnit.MINUTES).getMsgsList())
          .containsExactly(MessageCodec.encode(message));
      assertThat(wireBytes.get() < 10_000).isEqualTo(isCompressed);
    } finally {
      server.shutdownNow();
    }
  }

  private static final class ByteCounter extends ServerStreamTracer.Factory {
    private final AtomicLong total;

    ByteCounter(AtomicLong total) {
      this.total = total;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
      return new ServerStreamTracer() {
        @Override
        public void inboundWireSize(long bytes) {
          total.addAndGet(bytes);
        }
      };
    }
  }

  private static final class Receiver extends TikvGrpc.TikvImplBase {
    private final BlockingQueue<BatchRaftMessage> arrived;

    Receiver(BlockingQueue<BatchRaftMessage> arrived) {
      this.arrived = arrived;
    }

    @Override
    public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(BatchRaftMessage batch) {
          arrived.add(batch);
        }

        @Override
        public void onError(Throwable thrown) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
