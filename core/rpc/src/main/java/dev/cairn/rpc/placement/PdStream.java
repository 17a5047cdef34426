package dev.cairn.rpc.placement;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.RandomSource;
import dev.cairn.rpc.channel.Backoff;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.StatusText;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// A stream to the PD leader that reconnects with backoff whenever it ends.
///
/// Confined to the client's loop, which also calls the listener.
final class PdStream<Q, R> {
  /// Receives the stream's events.
  interface Listener<R> {
    /// A new stream is open. Messages in flight on the previous one are lost.
    void onOpen();

    /// A message arrived from PD.
    void onMessage(R message);

    /// The stream is writable again.
    void onReady();

    /// The stream ended or could not be opened; a reconnect follows.
    void onDisconnect(String reason);
  }

  private final Loop loop;
  private final ChannelPool channels;
  private final PdLeaderDiscovery discovery;
  private final MethodDescriptor<Q, R> method;
  private final Listener<R> listener;
  private final Backoff backoff;
  private @Nullable Attempt current;
  private boolean closed;

  PdStream(
      Loop loop,
      RandomSource random,
      ChannelPool channels,
      PdClientConfig config,
      PdLeaderDiscovery discovery,
      MethodDescriptor<Q, R> method,
      Listener<R> listener) {
    this.loop = loop;
    this.channels = channels;
    this.discovery = discovery;
    this.method = method;
    this.listener = listener;
    this.backoff = Backoff.gradual(config.backoffFirst(), config.backoffMax(), random);
  }

  void open() {
    if (!closed) {
      discovery.find(this::onLeaderResult);
    }
  }

  private void onLeaderResult(PdLeaderDiscovery.Result result) {
    if (closed) {
      return;
    }
    if (result instanceof PdLeaderDiscovery.Result.Leader leader) {
      start(leader.address());
    } else if (result instanceof PdLeaderDiscovery.Result.WrongCluster wrong) {
      scheduleReconnect(String.valueOf(wrong.error()));
    } else {
      scheduleReconnect(((PdLeaderDiscovery.Result.NoLeader) result).reason());
    }
  }

  private void start(String address) {
    ClientCall<Q, R> call = channels.channel(address).newCall(method, CallOptions.DEFAULT);
    var attempt = new Attempt(address, call);
    current = attempt;
    call.start(attempt, new Metadata());
    call.request(1);
    listener.onOpen();
  }

  private void scheduleReconnect(String reason) {
    discovery.recordFailure(reason);
    listener.onDisconnect(reason);
    loop.schedule(backoff.next(), this::open);
  }

  /// Whether the stream is connected and writable.
  boolean isReady() {
    return current != null && current.call.isReady();
  }

  void send(Q message) {
    if (current != null) {
      current.call.sendMessage(message);
    }
  }

  /// Cancels the current stream, which causes a reconnect.
  void restart(String reason) {
    if (current != null) {
      current.call.cancel(reason, null);
    }
  }

  /// Restarts the stream if another member has become the leader.
  void restartIfLeaderReplaced() {
    var attempt = current;
    if (attempt != null) {
      discovery.checkReplaced(
          attempt.address, () -> attempt.call.cancel("another PD member is the leader", null));
    }
  }

  void close() {
    closed = true;
    restart("the client is closed");
  }

  private final class Attempt extends ClientCall.Listener<R> {
    private final String address;
    private final ClientCall<Q, R> call;

    Attempt(String address, ClientCall<Q, R> call) {
      this.address = address;
      this.call = call;
    }

    @Override
    public void onMessage(R message) {
      loop.execute(() -> handleMessage(message));
    }

    private void handleMessage(R message) {
      if (!equals(current)) {
        return;
      }
      backoff.reset();
      listener.onMessage(message);
      call.request(1);
    }

    @Override
    public void onReady() {
      loop.execute(() -> {
        if (equals(current)) {
          listener.onReady();
        }
      });
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      loop.execute(() -> handleClose(status));
    }

    private void handleClose(Status status) {
      if (!equals(current)) {
        return;
      }
      current = null;
      discovery.invalidateLeader(address);
      if (!closed) {
        scheduleReconnect(address + ": " + StatusText.of(status));
      }
    }
  }
}
