package dev.cairn.multiraft.transport.grpc;

import com.google.protobuf.UnsafeByteOperations;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.multiraft.transport.ByteRateLimiter;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.OutgoingSnapshot;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.multiraft.transport.Transport.SnapshotResult;
import dev.cairn.rpc.channel.ChannelPool;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.SnapshotChunk;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams snapshots, each on its own virtual thread. The first chunk carries the message and the
/// header; the rest carry the files.
///
/// Thread-safe.
final class SnapshotSender {
  private static final Logger log = LoggerFactory.getLogger(SnapshotSender.class);

  /// Applies to time without progress. Total time is unlimited, since it depends on the bandwidth
  /// limit.
  private static final int IDLE_TIMEOUT_MINUTES = 10;

  /// Chunks that wait for the receiver fill their connection's flow-control window, so Raft
  /// messages must use another.
  private static final int LANE = 1;

  private final LongSupplier cluster;
  private final AddressBook addresses;
  private final ChannelPool channels;
  private final ByteRateLimiter rateLimiter;
  private final LinkConfig config;
  private final Env env;

  /// Wakes up senders that wait for the rate limiter.
  private final Loop timers;

  private final Loop fileReader;
  private final LongFunction<@Nullable StoreLink> links;

  /// @param fileReader performs the file reads: a hung read would pin a virtual thread's carrier
  SnapshotSender(
      StoreLink.Dependencies dependencies,
      ByteRateLimiter rateLimiter,
      Loop fileReader,
      LongFunction<@Nullable StoreLink> links) {
    this.cluster = dependencies.cluster();
    this.addresses = dependencies.addresses();
    this.channels = dependencies.channels();
    this.rateLimiter = rateLimiter;
    this.config = dependencies.config();
    this.env = dependencies.env();
    this.timers = dependencies.timers();
    this.fileReader = fileReader;
    this.links = links;
  }

  /// Waits for the store-wide snapshot rate limit, then for bandwidth on the link. The files of log
  /// entries are clients' writes, so the first does not apply to them.
  private void throttle(GroupMessage message, long bytes)
      throws InterruptedException, TimeoutException {
    var permit = new Semaphore(0);
    long wait =
        message instanceof GroupMessage.EntryFiles
            ? 0
            : rateLimiter.reserve(bytes, env.clock().monotonicNanos());
    if (wait > 0) {
      timers.schedule(Duration.ofNanos(wait), permit::release);
      await(permit);
    }
    var link = links.apply(message.to().store());
    if (link != null) {
      link.requestSnapshotChunk(bytes, permit::release);
      await(permit);
    }
  }

  private static void await(Semaphore signal) throws InterruptedException, TimeoutException {
    if (!signal.tryAcquire(IDLE_TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      throw new TimeoutException("no progress for " + IDLE_TIMEOUT_MINUTES + " minutes");
    }
  }

  private int read(Disk.File file, ByteBuffer into, long position)
      throws InterruptedException, ExecutionException, TimeoutException {
    var read = new FutureTask<>(() -> file.read(into, position));
    fileReader.execute(read);
    return read.get(IDLE_TIMEOUT_MINUTES, TimeUnit.MINUTES);
  }

  void send(GroupMessage message, OutgoingSnapshot snapshot, Consumer<SnapshotResult> done) {
    addresses.find(
        message.to().store(),
        found -> {
          if (found instanceof AddressBook.StoreAddress.At(var address)) {
            env.loops()
                .spawn(
                    "snapshot-" + message.group(), () -> stream(address, message, snapshot, done));
          } else {
            done.accept(SnapshotResult.FAILED);
          }
        });
  }

  private void stream(
      String address,
      GroupMessage message,
      OutgoingSnapshot snapshot,
      Consumer<SnapshotResult> done) {
    var call = new SnapshotCall(done);
    var stub = config.stub(channels.channel(address, LANE));
    var _ = stub.snapshot(call);
    try {
      call.send(headerChunk(message, snapshot));
      for (int fileIndex = 0; fileIndex < snapshot.fileCount() && !call.ended(); fileIndex++) {
        sendFile(message, fileIndex, snapshot, call);
      }
      call.complete();
    } catch (IOException | ExecutionException | TimeoutException e) {
      log.atWarn()
          .setCause(e)
          .addKeyValue("region", message.group())
          .log("failed to send a snapshot or the files of an ingest; it will be retried");
      call.cancel(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      call.cancel(e);
    }
  }

  private SnapshotChunk headerChunk(GroupMessage message, OutgoingSnapshot snapshot) {
    var proto = MessageCodec.encode(message).toBuilder();
    proto
        .getMessageBuilder()
        .getSnapshotBuilder()
        .setData(UnsafeByteOperations.unsafeWrap(snapshot.header()));
    return SnapshotChunk.newBuilder()
        .setMessage(proto)
        .setCairnClusterId(cluster.getAsLong())
        .build();
  }

  private void sendFile(
      GroupMessage message, int fileIndex, OutgoingSnapshot snapshot, SnapshotCall call)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    var path = ReceivedSnapshot.fileIn(snapshot.directory(), fileIndex);
    try (var file = env.disk().openForRead(path)) {
      long position = 0;
      while (!call.ended()) {
        var chunk = ChunkCodec.allocate();
        int read = read(file, chunk, position);
        if (read == 0) {
          return;
        }
        position += read;
        throttle(message, read);
        call.send(SnapshotChunk.newBuilder().setData(ChunkCodec.encode(fileIndex, chunk)).build());
      }
    }
  }

  /// One Snapshot RPC. Blocks the sender until the stream is ready for more.
  private static final class SnapshotCall implements ClientResponseObserver<SnapshotChunk, Done> {
    private final Consumer<SnapshotResult> done;
    private final CountDownLatch started = new CountDownLatch(1);
    private final Semaphore wakeUp = new Semaphore(0);
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile ClientCallStreamObserver<SnapshotChunk> stream;
    private volatile boolean acknowledged;

    @SuppressWarnings("NullAway.Init") // gRPC calls beforeStart before anything else
    SnapshotCall(Consumer<SnapshotResult> done) {
      this.done = done;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<SnapshotChunk> call) {
      stream = call;
      call.setOnReadyHandler(wakeUp::release);
      started.countDown();
    }

    boolean ended() {
      return ended.get();
    }

    void send(SnapshotChunk chunk) throws InterruptedException, TimeoutException {
      started.await();
      while (!stream.isReady() && !ended.get()) {
        await(wakeUp);
      }
      if (!ended.get()) {
        stream.onNext(chunk);
      }
    }

    void complete() throws InterruptedException, TimeoutException {
      if (!ended.get()) {
        stream.onCompleted();
      }
      while (!ended.get()) {
        await(wakeUp);
      }
    }

    void cancel(Exception cause) {
      stream.cancel("snapshot sender aborted", cause);
    }

    @Override
    public void onNext(Done value) {
      acknowledged = true;
    }

    @Override
    public void onCompleted() {
      end(acknowledged ? SnapshotResult.DELIVERED : SnapshotResult.FAILED);
    }

    @Override
    public void onError(Throwable failure) {
      boolean busy = Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED;
      end(busy ? SnapshotResult.RECEIVER_BUSY : SnapshotResult.FAILED);
    }

    private void end(SnapshotResult result) {
      if (ended.compareAndSet(false, true)) {
        wakeUp.release();
        done.accept(result);
      }
    }
  }
}
