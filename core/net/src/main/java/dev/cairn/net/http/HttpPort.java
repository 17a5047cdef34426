package dev.cairn.net.http;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.LimitedPort;
import dev.cairn.rpc.channel.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The listening port of a Netty HTTP server, within the process's [ConnectionLimit]. Thread-safe.
public final class HttpPort implements AutoCloseable {
  private final Channel serverChannel;
  private final LimitedPort connections;

  /// Starts listening. Close the port before `eventLoops`.
  ///
  /// @param name names the port in the log
  /// @param connectionsMax beyond this, a new connection displaces the one used least recently
  /// @param setUp adds the handlers to a new connection; they call the `Runnable` on each request
  /// @param failure begins the message if the address cannot be bound
  /// @throws CairnException ADDRESS_IN_USE if the port is taken, otherwise CONFIG_INVALID
  public HttpPort(
      String name,
      InetSocketAddress address,
      EventLoops eventLoops,
      int connectionsMax,
      BiConsumer<Channel, Runnable> setUp,
      String failure) {
    var limited = new LimitedPort(ConnectionLimit.ofProcess(), name, connectionsMax);
    var bound =
        new ServerBootstrap()
            .group(eventLoops.group())
            .channel(eventLoops.serverChannelType())
            .handler(limited.acceptHandler())
            .childHandler(
                initializer(channel -> setUp.accept(channel, () -> limited.touch(channel))))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      // Only the text distinguishes a port in use from a non-local address or a privileged port.
      var reason = String.valueOf(bound.cause().getMessage());
      boolean inUse = reason.toLowerCase(Locale.ROOT).contains("in use");
      throw new CairnException(
          inUse ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIG_INVALID,
          failure + ": " + reason,
          bound.cause());
    }
    this.serverChannel = bound.channel();
    this.connections = limited;
  }

  /// A handler that runs `setUp` for each new connection or HTTP/2 stream.
  public static ChannelInitializer<Channel> initializer(Consumer<Channel> setUp) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        setUp.accept(channel);
      }
    };
  }

  /// The port that was actually bound.
  public int number() {
    return ((InetSocketAddress) serverChannel.localAddress()).getPort();
  }

  /// Leaves the connections open.
  public void stopListening() {
    var _ = serverChannel.close().awaitUninterruptibly();
  }

  /// Stops listening and aborts the connections.
  @Override
  public void close() {
    stopListening();
    // An event loop that is stopped while it runs tasks leaves its channels open.
    connections.abortAll();
    connections.close();
  }
}
