package dev.cairn.server.grpc;

import dev.cairn.net.limit.LimitedPort;
import dev.cairn.rpc.channel.FlowWindows;
import dev.cairn.rpc.tls.Tls;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream.State;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Tracks a server's connections by remote address, in order to do what gRPC does not: tell a
/// client that already has its response to stop sending the request (RFC 9113, 8.1).
///
/// Otherwise the rest of the request occupies the connection's flow control window until the client
/// has sent all of it, for which it needs that window. Thread-safe.
final class ConnectionTracker implements ChannelFactory<ServerChannel> {
  private final ChannelFactory<? extends ServerChannel> factory;
  private final LimitedPort port;
  private final Tls tls;
  private final ConcurrentHashMap<SocketAddress, Channel> byPeer = new ConcurrentHashMap<>();

  /// Tracks the connections that server channels of `type` accept and `port` has room for.
  ConnectionTracker(Class<? extends ServerChannel> type, LimitedPort port, Tls tls) {
    this.tls = tls;
    this.port = port;
    this.factory = new ReflectiveChannelFactory<>(type);
  }

  @Override
  public ServerChannel newChannel() {
    var server = factory.newChannel();
    server.pipeline().addLast(port.acceptHandler(), new AcceptHandler());
    return server;
  }

  private final class AcceptHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      if (accepted instanceof Channel connection) {
        tls.connections().watch(connection);
        FlowWindows.ofProcess().tune(connection);
      }
      if (accepted instanceof Channel connection && connection.remoteAddress() != null) {
        var peer = connection.remoteAddress();
        byPeer.put(peer, connection);
        connection.closeFuture().addListener(_ -> byPeer.remove(peer, connection));
      }
      context.fireChannelRead(accepted);
    }
  }

  /// The connection of a call; null if it has closed.
  @Nullable Channel channel(Attributes call) {
    var peer = call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return peer == null ? null : byPeer.get(peer);
  }

  /// Resets the streams on this call's connection that got their response before their request was
  /// complete.
  void resetRespondedStreams(Attributes call) {
    var connection = channel(call);
    if (connection != null) {
      // Runs after the response, which this loop has yet to write.
      connection.eventLoop().execute(() -> resetRespondedStreams(connection));
    }
  }

  private static void resetRespondedStreams(Channel connection) {
    var http2 = connection.pipeline().context(Http2ConnectionHandler.class);
    if (http2 == null) {
      return;
    }
    var handler = (Http2ConnectionHandler) http2.handler();
    var responded = new ArrayList<Integer>();
    try {
      handler
          .connection()
          .forEachActiveStream(stream -> {
            if (stream.state() == State.HALF_CLOSED_LOCAL) {
              responded.add(stream.id());
            }
            return true;
          });
    } catch (Http2Exception e) {
      throw new IllegalStateException(e);
    }
    for (int id : responded) {
      // A reset fails only if the connection does.
      var _ = handler.resetStream(http2, id, Http2Error.NO_ERROR.code(), http2.newPromise());
    }
    http2.flush();
  }
}
