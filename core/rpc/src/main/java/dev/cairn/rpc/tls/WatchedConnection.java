package dev.cairn.rpc.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies changes of certificates to one established connection.
///
/// | change | effect |
/// |---|---|
/// | the peer's key is revoked | closed at once |
/// | the peer's CA is removed | drained, and closed after [#REMOVED_CA_GRACE] |
/// | this process has a new certificate | drained, so that the old one can be revoked |
///
/// A drained HTTP/2 connection takes no new calls, and closes when it has none left. Confined to
/// the channel's event loop, except for [#checkSoon] and [#closeSoonIf].
final class WatchedConnection {
  private static final Logger log = LoggerFactory.getLogger(WatchedConnection.class);

  /// Longer than a peer takes to reload its files.
  private static final Duration REMOVED_CA_GRACE = Duration.ofSeconds(15);

  private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(1);

  /// The debug data of the GOAWAY frame, which tells it from that of a server that stops.
  private static final String DRAIN_REASON = "certificates_changed";

  private final Tls tls;
  private final Credentials atStart;
  private final Channel channel;
  private final SslHandler ssl;
  private final List<X509Certificate> firstChain;
  private boolean isDraining;

  WatchedConnection(Tls tls, Credentials atStart, Channel channel, SslHandler ssl) {
    this.tls = tls;
    this.atStart = atStart;
    this.channel = channel;
    this.ssl = ssl;
    this.firstChain = peerChain(ssl);
  }

  /// Call it as the handshake ends. `onDrain` runs if either side drains an outgoing connection.
  void start(Runnable onDrain) {
    closeIfRevoked();
    // The HTTP/2 handler is added after the handshake.
    channel
        .eventLoop()
        .execute(() -> {
          reportDrain(onDrain);
          check();
        });
  }

  private void reportDrain(Runnable onDrain) {
    var http2 = channel.pipeline().get(Http2ConnectionHandler.class);
    if (http2 != null && isOutgoing()) {
      http2
          .connection()
          .addListener(
              new Http2ConnectionAdapter() {
                @Override
                public void onGoAwayReceived(int lastStream, long error, ByteBuf reason) {
                  if (reason.toString(UTF_8).equals(DRAIN_REASON)) {
                    onDrain.run();
                  }
                }
              });
    }
  }

  CompletableFuture<Void> checkSoon() {
    return runSoon(this::check);
  }

  private CompletableFuture<Void> runSoon(Runnable task) {
    try {
      return CompletableFuture.runAsync(task, channel.eventLoop());
    } catch (RejectedExecutionException stopped) {
      // An event loop that has stopped reads nothing.
      return CompletableFuture.completedFuture(null);
    }
  }

  /// Closes an incoming connection if the client's certificate matches.
  void closeSoonIf(Predicate<X509Certificate> client, String reason) {
    var unused =
        runSoon(() -> {
          if (channel.isOpen()
              && !isOutgoing()
              && peerChains().anyMatch(chain -> client.test(chain.get(0)))) {
            close(reason);
          }
        });
  }

  private void check() {
    closeIfRevoked();
    if (!channel.isOpen()) {
      return;
    }
    if (hasLostTrust()) {
      drain();
      schedule(
          REMOVED_CA_GRACE,
          () -> {
            if (hasLostTrust()) {
              close("its CA is no longer trusted, so the peer needs a new certificate");
            }
          });
    } else if (!atStart.chain().equals(tls.credentials().chain())) {
      drain();
    }
  }

  private void closeIfRevoked() {
    if (channel.isOpen() && peerChains().anyMatch(chain -> tls.isRevoked(chain.get(0)))) {
      close("its key is revoked, so the peer needs a new certificate");
    }
  }

  private boolean hasLostTrust() {
    var current = tls.credentials();
    return !current.authorities().containsAll(atStart.authorities())
        && peerChains().anyMatch(chain -> !current.trusts(chain, isOutgoing()));
  }

  /// With TLS 1.2, a renegotiation can change the peer's certificate.
  private Stream<List<X509Certificate>> peerChains() {
    return Stream.of(firstChain, peerChain(ssl)).distinct().filter(chain -> !chain.isEmpty());
  }

  private static List<X509Certificate> peerChain(SslHandler ssl) {
    try {
      return Stream.of(ssl.engine().getSession().getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toList();
    } catch (SSLPeerUnverifiedException noCertificate) {
      return List.of();
    }
  }

  private boolean isOutgoing() {
    return ssl.engine().getUseClientMode();
  }

  private void drain() {
    var context = channel.pipeline().context(Http2ConnectionHandler.class);
    if (context == null || isDraining) {
      return;
    }
    isDraining = true;
    var http2 = (Http2ConnectionHandler) context.handler();
    if (!http2.connection().goAwaySent() && !http2.connection().goAwayReceived()) {
      goAway(http2, context);
    }
    closeWhenIdle(http2);
  }

  /// The highest stream id admits the calls that are on their way (RFC 9113, 6.8). A client acts as
  /// if it had received the frame, which makes both gRPC and Armeria use a new connection.
  private void goAway(Http2ConnectionHandler http2, ChannelHandlerContext context) {
    var reason = Unpooled.wrappedBuffer(DRAIN_REASON.getBytes(UTF_8));
    long noError = Http2Error.NO_ERROR.code();
    if (isOutgoing()) {
      try {
        http2.connection().goAwayReceived(Integer.MAX_VALUE, noError, reason);
      } catch (Http2Exception e) {
        http2.onError(context, false, e);
      }
    } else {
      var unused = http2.goAway(context, Integer.MAX_VALUE, noError, reason, context.newPromise());
      context.flush();
    }
  }

  private void closeWhenIdle(Http2ConnectionHandler http2) {
    schedule(
        IDLE_CHECK_INTERVAL,
        () -> {
          if (http2.connection().numActiveStreams() == 0) {
            var unused = channel.close();
          } else {
            closeWhenIdle(http2);
          }
        });
  }

  private void schedule(Duration delay, Runnable task) {
    Runnable ifOpen =
        () -> {
          if (channel.isOpen()) {
            task.run();
          }
        };
    var unused = channel.eventLoop().schedule(ifOpen, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Skips the graceful shutdowns of TLS and HTTP/2, which the peer could prolong.
  private void close(String reason) {
    peerChains()
        .findFirst()
        .map(chain -> chain.get(0))
        .filter(tls.logLimit()::isFirstInPeriod)
        .ifPresent(peer ->
            log.atWarn()
                .addKeyValue("peer", channel.remoteAddress())
                .addKeyValue("subject", peer.getSubjectX500Principal())
                .addKeyValue("reason", reason)
                .log("closing a TLS connection"));
    channel.pipeline().addAfter(channel.pipeline().context(ssl).name(), null, new Discarder());
    channel.unsafe().close(channel.unsafe().voidPromise());
  }

  /// Drops the requests that were read together with the end of the handshake.
  private static final class Discarder extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ReferenceCountUtil.release(message);
    }
  }
}
