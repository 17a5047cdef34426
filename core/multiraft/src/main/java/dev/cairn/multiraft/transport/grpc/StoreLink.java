package dev.cairn.multiraft.transport.grpc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.multiraft.transport.AddressBook;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.StatusText;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import kvproto.raft_serverpb.Done;
import kvproto.tikvpb.BatchRaftMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The BatchRaft stream to one other store.
///
/// Messages wait in a [SendQueue]. The thread that flushes sends them in batches; if another thread
/// is already sending, that one sends them instead. When the stream breaks, queued messages are
/// dropped and reported as unreachable, and the next message after the [ReconnectPolicy] delay
/// reconnects.
///
/// Broken connections are released, because gRPC would otherwise keep dialing a departed store for
/// half an hour. A link that is idle for ten seconds also releases its connections, then checks
/// whether the store was removed. Removal is final: nothing more is sent, and the listener is
/// notified.
///
/// Thread-safe.
final class StoreLink {
  private static final Logger log = LoggerFactory.getLogger(StoreLink.class);
  private static final Duration THROTTLE_INTERVAL = Duration.ofMillis(10);
  private static final int IDLE_CHECKS_MAX = 10;

  /// Smaller batches would gain little.
  private static final int COMPRESSED_BYTES_MIN = 512;

  private final long store;
  private final LongSupplier cluster;
  private final AddressBook addresses;
  private final ChannelPool channels;
  private final Consumer<String> release;
  private final TransportListener inbound;
  private final Clock clock;
  private final ReconnectPolicy reconnectPolicy;
  private final LinkConfig config;
  private final Loop timers;
  private final SendQueue queue = new SendQueue();
  private final AtomicBoolean flushScheduled = new AtomicBoolean();
  private final AtomicInteger draining = new AtomicInteger();
  private final AtomicLong unreachable = new AtomicLong();

  private enum State {
    IDLE,
    CONNECTING,
    OPEN,
    /// Waits until [#retryAtNanos]; the next message after that connects.
    BROKEN,
    /// The store was removed; terminal.
    REMOVED,
    CLOSED
  }

  private State state = State.IDLE;
  private long retryAtNanos;
  private @Nullable StreamListener current;
  private int idleChecks;
  private long drainCount;
  private volatile boolean used = true;
  private volatile String address = "";
  private volatile @Nullable ClientCallStreamObserver<BatchRaftMessage> stream;
  private volatile boolean removed;

  /// The streams that [#stream] has replaced while they were intact. The draining thread ends them.
  private final Queue<ClientCallStreamObserver<BatchRaftMessage>> replaced =
      new ConcurrentLinkedQueue<>();

  /// The last stream that was sent the cluster id. Used only by the draining thread.
  private @Nullable ClientCallStreamObserver<BatchRaftMessage> identifiedStream;

  /// Shared by all links.
  ///
  /// @param release releases the connections to an address
  record Dependencies(
      LongSupplier cluster,
      AddressBook addresses,
      ChannelPool channels,
      Consumer<String> release,
      Env env,
      LinkConfig config,
      Loop timers) {}

  StoreLink(long store, Dependencies dependencies, TransportListener inbound) {
    this.store = store;
    this.cluster = dependencies.cluster();
    this.addresses = dependencies.addresses();
    this.channels = dependencies.channels();
    this.release = dependencies.release();
    this.inbound = inbound;
    this.clock = dependencies.env().clock();
    this.config = dependencies.config();
    this.timers = dependencies.timers();
    this.reconnectPolicy = new ReconnectPolicy(config, dependencies.env().random());
  }

  /// The address that the link is connected or connecting to; empty if none.
  String address() {
    return address;
  }

  void send(GroupMessage message) {
    if (removed) {
      return;
    }
    used = true;
    queue.add(message);
  }

  /// Runs `grant` when a snapshot chunk of that size may be sent, or when the link fails.
  void requestSnapshotChunk(long bytes, Runnable grant) {
    used = true;
    queue.addSnapshotChunk(bytes, grant);
    flush();
  }

  /// The number of messages that were dropped and reported as unreachable.
  long unreachableCount() {
    return unreachable.get();
  }

  private void reportUnreachable(GroupMessage message) {
    unreachable.incrementAndGet();
    inbound.onUnreachable(message.group(), message.to().id());
  }

  void flush() {
    if (queue.isEmpty()) {
      return;
    }
    if (stream == null) {
      connectIfDue();
    } else {
      drain();
    }
  }

  private void drain() {
    if (draining.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      for (var old = replaced.poll(); old != null; old = replaced.poll()) {
        old.onCompleted();
      }
      var open = stream;
      while (open != null && open.isReady() && !queue.isEmpty()) {
        var batch = queue.poll(config.maxBandwidth().applyAsLong(store), clock.monotonicNanos());
        if (batch.isEmpty()) {
          scheduleFlush();
          break;
        }
        send(open, batch);
      }
      seen = draining.addAndGet(-seen);
    } while (seen != 0);
  }

  /// When direct memory runs out, gRPC ends the stream and the link becomes broken. The error must
  /// not propagate, because the flushing thread is often the log writer or a poller.
  private void send(ClientCallStreamObserver<BatchRaftMessage> open, List<GroupMessage> messages) {
    var batch = BatchRaftMessage.newBuilder();
    if (!open.equals(identifiedStream)) {
      identifiedStream = open;
      batch.setCairnClusterId(cluster.getAsLong());
    }
    messages.forEach(message -> batch.addMsgs(MessageCodec.encode(message)));
    var built = batch.build();
    try {
      if (config.isCompressed()) {
        open.setMessageCompression(built.getSerializedSize() >= COMPRESSED_BYTES_MIN);
      }
      open.onNext(built);
    } catch (OutOfMemoryError error) {
      if (!String.valueOf(error.getMessage()).contains("direct")) {
        throw error;
      }
      onFailure("out of direct memory for message buffers: " + error.getMessage());
    }
  }

  private void scheduleFlush() {
    if (flushScheduled.compareAndSet(false, true)) {
      timers.schedule(
          THROTTLE_INTERVAL,
          () -> {
            flushScheduled.set(false);
            flush();
          });
    }
  }

  private synchronized void connectIfDue() {
    boolean due =
        state == State.IDLE
            || (state == State.BROKEN && clock.monotonicNanos() - retryAtNanos >= 0);
    if (due) {
      state = State.CONNECTING;
      addresses.find(store, this::connect);
    } else if (state == State.BROKEN || state == State.REMOVED || state == State.CLOSED) {
      dropQueued();
    }
  }

  private void connect(AddressBook.StoreAddress found) {
    switch (found) {
      case AddressBook.StoreAddress.At(var target) -> open(target);
      case AddressBook.StoreAddress.Unregistered _ -> onUnregistered();
      case AddressBook.StoreAddress.Unknown(var reason) -> onFailure(reason);
      case AddressBook.StoreAddress.Removed _ -> onStoreRemoved();
    }
  }

  private void open(String target) {
    var listener = new StreamListener(target);
    synchronized (this) {
      if (state != State.CONNECTING) {
        return;
      }
      current = listener;
      address = target;
      drainCount = channels.drainCount();
    }
    channels.retryNow(target);
    var stub = config.stub(channels.channel(target));
    var _ = stub.batchRaft(listener);
  }

  /// Moves to a new connection after a change of certificates. Messages use the old stream until
  /// the new one is ready, so none is dropped.
  private void replaceStreamIfDrained() {
    StreamListener listener;
    synchronized (this) {
      if (state != State.OPEN
          || current == null
          || !current.wasReady
          || drainCount == channels.drainCount()) {
        return;
      }
      drainCount = channels.drainCount();
      listener = new StreamListener(address);
      current = listener;
    }
    var _ = config.stub(channels.channel(listener.target)).batchRaft(listener);
  }

  private final class StreamListener implements ClientResponseObserver<BatchRaftMessage, Done> {
    private final String target;
    private boolean wasReady;

    StreamListener(String target) {
      this.target = target;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<BatchRaftMessage> call) {
      call.setOnReadyHandler(() -> onStreamReady(this, call));
    }

    @Override
    public void onNext(Done done) {}

    @Override
    public void onError(Throwable failure) {
      onStreamEnded(this, target + ": " + StatusText.of(Status.fromThrowable(failure)));
    }

    @Override
    public void onCompleted() {
      onStreamEnded(this, target + " ended the stream");
    }
  }

  private void onStreamReady(
      StreamListener listener, ClientCallStreamObserver<BatchRaftMessage> call) {
    synchronized (this) {
      if (current != listener) {
        return;
      }
      if (state == State.CONNECTING) {
        state = State.OPEN;
        stream = call;
        inbound.onConnected(store);
        if (reconnectPolicy.onConnected(clock.monotonicNanos())) {
          log.atInfo().addKeyValue("store", store).log("store is reachable again");
        }
      } else if (!listener.wasReady) {
        var old = stream;
        stream = call;
        if (old != null) {
          replaced.add(old);
        }
      }
      listener.wasReady = true;
    }
    drain();
  }

  private void onStreamEnded(StreamListener listener, String reason) {
    synchronized (this) {
      if (current != listener) {
        return;
      }
      onFailure(reason);
    }
    release.accept(listener.target);
  }

  private synchronized void onFailure(String reason) {
    long now = clock.monotonicNanos();
    if (markBroken(now, reconnectPolicy.afterFailure(now))) {
      log.atWarn()
          .addKeyValue("store", store)
          .addKeyValue("reason", reason)
          .log("store is unreachable; retrying while there are messages to send");
    }
  }

  private synchronized void onUnregistered() {
    long now = clock.monotonicNanos();
    if (markBroken(now, reconnectPolicy.afterUnregistered(now))) {
      log.atWarn()
          .addKeyValue("store", store)
          .log("store is not registered with PD yet; retrying with backoff, up to once a minute");
    }
  }

  /// Marks the link as broken. Returns whether to log the failure.
  private boolean markBroken(long now, Duration wait) {
    if (state == State.CLOSED || state == State.REMOVED) {
      return false;
    }
    state = State.BROKEN;
    stream = null;
    current = null;
    address = "";
    retryAtNanos = now + wait.toNanos();
    inbound.onDisconnected(store);
    dropQueued();
    return reconnectPolicy.shouldLogFailure(now);
  }

  private void onStoreRemoved() {
    String oldAddress;
    synchronized (this) {
      if (state == State.CLOSED || state == State.REMOVED) {
        return;
      }
      oldAddress = detach(State.REMOVED);
      removed = true;
    }
    log.atInfo().addKeyValue("store", store).log("store was removed; dropping all messages to it");
    inbound.onStoreRemoved(store);
    releaseConnection(oldAddress);
  }

  /// Called once a second on the transport's loop.
  void checkIdle() {
    replaceStreamIfDrained();
    if (used) {
      used = false;
      idleChecks = 0;
    } else if (++idleChecks == IDLE_CHECKS_MAX) {
      disconnectIdle();
    }
  }

  private void disconnectIdle() {
    String oldAddress;
    synchronized (this) {
      if (state != State.OPEN && state != State.BROKEN) {
        return;
      }
      oldAddress = detach(State.IDLE);
    }
    releaseConnection(oldAddress);
    addresses.find(
        store,
        found -> {
          if (found instanceof AddressBook.StoreAddress.Removed) {
            onStoreRemoved();
          }
        });
  }

  /// Returns the previous address.
  private String detach(State next) {
    var oldAddress = address;
    state = next;
    stream = null;
    current = null;
    address = "";
    return oldAddress;
  }

  private void releaseConnection(String oldAddress) {
    dropQueued();
    if (!oldAddress.isEmpty()) {
      release.accept(oldAddress);
    }
  }

  /// Drops all queued messages and reports them as unreachable, ignoring the bandwidth limit.
  private void dropQueued() {
    while (!queue.isEmpty()) {
      queue.poll(0, clock.monotonicNanos()).forEach(this::reportUnreachable);
    }
  }

  synchronized void close() {
    var open = stream;
    state = State.CLOSED;
    stream = null;
    current = null;
    if (open != null) {
      open.onCompleted();
    }
    dropQueued();
  }
}
