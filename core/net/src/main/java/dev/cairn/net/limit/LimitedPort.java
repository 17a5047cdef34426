package dev.cairn.net.limit;

import dev.cairn.net.limit.ConnectionLimit.Connection;
import dev.cairn.net.limit.ConnectionLimit.Kind;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Applies a [ConnectionLimit] to one listening port. Thread-safe.
public final class LimitedPort implements AutoCloseable {
  private final ConnectionLimit limit;
  private final String flag;
  private final int connectionsMax;
  private final Map<Channel, Connection> connections = new ConcurrentHashMap<>();

  /// A port that may use all of `limit`. `flag` names it in the log.
  public LimitedPort(ConnectionLimit limit, String flag) {
    this(limit, flag, Integer.MAX_VALUE);
  }

  /// A port that also has a limit of its own.
  public LimitedPort(ConnectionLimit limit, String flag, int connectionsMax) {
    this.limit = limit;
    this.flag = flag;
    this.connectionsMax = connectionsMax;
  }

  String flag() {
    return flag;
  }

  int connectionsMax() {
    return connectionsMax;
  }

  /// The handler to put first in the server channel's pipeline. It counts there because the
  /// acceptor can run far ahead of a busy event loop.
  public ChannelHandler acceptHandler() {
    return new AcceptHandler();
  }

  private final class AcceptHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      if (accepted instanceof Channel channel && !accept(channel)) {
        channel.unsafe().closeForcibly();
      } else {
        context.fireChannelRead(accepted);
      }
    }
  }

  /// For a server that does not expose its server channel: call this as each connection is set up.
  /// The first one leads to that channel, which then gets the [#acceptHandler].
  public void adopt(Channel channel) {
    if (connections.containsKey(channel)) {
      return;
    }
    synchronized (this) {
      var server = channel.parent().pipeline();
      if (server.get(AcceptHandler.class) == null) {
        server.addFirst(acceptHandler());
      }
    }
    if (!accept(channel)) {
      abort(channel);
    }
  }

  private boolean accept(Channel channel) {
    var connection = limit.accept(this, channel);
    if (connection == null) {
      return false;
    }
    connections.put(channel, connection);
    channel.closeFuture().addListener(_ -> release(channel));
    channel
        .pipeline()
        .addFirst(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel registered) {
                limit.touch(connection);
              }
            });
    return true;
  }

  private void release(Channel channel) {
    var connection = connections.remove(channel);
    if (connection != null) {
      limit.release(connection);
    }
  }

  /// Closes a registered channel without the graceful shutdowns of TLS and HTTP/2, which wait for
  /// the other side.
  static void abort(Channel channel) {
    try {
      channel.eventLoop().execute(() -> channel.unsafe().close(channel.unsafe().voidPromise()));
    } catch (RejectedExecutionException _) {
      // An event loop closes its channels when it shuts down.
    }
  }

  /// Has the event loops close all connections, which must be registered.
  public void abortAll() {
    connections.keySet().forEach(LimitedPort::abort);
  }

  /// Notes a request that needs no lasting place, such as a probe.
  public void touch(@Nullable Channel channel) {
    var connection = channel == null ? null : connections.get(channel);
    if (connection != null && !connection.isAssigned()) {
      limit.touch(connection);
    }
  }

  /// Claims a lasting place for the connection of a call. If this returns false, the call must be
  /// refused with [#refusal].
  ///
  /// @param channel null if the connection has closed
  /// @param isMember whether the caller is a store or PD member; asked only until it has a place
  public boolean admit(@Nullable Channel channel, BooleanSupplier isMember) {
    var connection = channel == null ? null : connections.get(channel);
    return connection == null
        || connection.isAssigned()
        || limit.assign(connection, isMember.getAsBoolean() ? Kind.MEMBER : Kind.CLIENT);
  }

  /// The error message for a call that was not admitted.
  public String refusal() {
    return "too many connections: this server has reached its limit of %d client connections; close unused clients, or raise the server's descriptor limit (ulimit -n) and memory"
        .formatted(limit.clientsMax());
  }

  /// Stops counting this port's connections. Call it after the server has stopped.
  @Override
  public void close() {
    connections.keySet().forEach(this::release);
  }
}
