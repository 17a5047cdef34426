package dev.cairn.rpc.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/// The open TLS connections of a process, in both directions. [WatchedConnection] says what happens
/// to them when certificates change. Thread-safe.
public final class TlsConnections {
  private final Tls tls;
  private final Set<WatchedConnection> open = ConcurrentHashMap.newKeySet();
  private final AtomicLong drainCount = new AtomicLong();
  private final Set<Runnable> drainListeners = ConcurrentHashMap.newKeySet();

  TlsConnections(Tls tls) {
    this.tls = tls;
  }

  /// Watches a connection that has read nothing yet. Does nothing without TLS.
  public void watch(Channel channel) {
    if (tls.isOn()) {
      channel.pipeline().addFirst(new HandshakeDetector(tls.credentials()));
    }
  }

  /// Grows whenever an outgoing connection stops taking calls because of a change of certificates.
  /// The owner of a long-lived stream should then move to a new stream, as the old connection may
  /// be closed.
  public long drainCount() {
    return drainCount.get();
  }

  /// Runs `listener` on an event loop whenever [#drainCount] has grown. Returns what ends that.
  public Runnable addDrainListener(Runnable listener) {
    if (tls.isOn()) {
      drainListeners.add(listener);
    }
    return () -> drainListeners.remove(listener);
  }

  private void reportDrain() {
    drainCount.incrementAndGet();
    drainListeners.forEach(Runnable::run);
  }

  /// Checks every connection on its event loop. Completes when those of revoked keys are closed.
  public CompletableFuture<Void> checkAll() {
    return CompletableFuture.allOf(
        open.stream().map(WatchedConnection::checkSoon).toArray(CompletableFuture<?>[]::new));
  }

  /// Starts to close the incoming connections of the clients whose certificates match.
  public void closeClients(Predicate<X509Certificate> client, String reason) {
    open.forEach(connection -> connection.closeSoonIf(client, reason));
  }

  /// Waits for the [SslHandler], which Armeria adds only at the client's first message. It then
  /// removes itself, so requests pass no additional handler.
  private final class HandshakeDetector extends ChannelInboundHandlerAdapter {
    private final Credentials atStart;

    HandshakeDetector(Credentials atStart) {
      this.atStart = atStart;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var ssl = context.pipeline().get(SslHandler.class);
      if (ssl != null) {
        context.pipeline().remove(this);
        // Netty calls this before it passes on any decrypted data, also for a resumed session.
        ssl.handshakeFuture()
            .addListener(handshake -> {
              if (handshake.isSuccess()) {
                register(context.channel(), ssl);
              }
            });
      }
      context.fireChannelRead(message);
    }

    private void register(Channel channel, SslHandler ssl) {
      var connection = new WatchedConnection(tls, atStart, channel, ssl);
      open.add(connection);
      channel.closeFuture().addListener(closed -> open.remove(connection));
      connection.start(TlsConnections.this::reportDrain);
    }
  }
}
