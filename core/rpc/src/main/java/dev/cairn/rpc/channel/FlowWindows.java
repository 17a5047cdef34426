package dev.cairn.rpc.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.internal.PlatformDependent;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The memory that HTTP/2 connections share for receive windows above the initial size. gRPC's own
/// tuning has no such bound, and stops at 8 MiB. Thread-safe.
public final class FlowWindows {
  /// The window that a server or channel must be built with.
  public static final int INITIAL_BYTES = 1 << 20;

  private static final int DIRECT_MEMORY_DIVISOR = 8;
  private static final FlowWindows OF_PROCESS =
      new FlowWindows(PlatformDependent.maxDirectMemory() / DIRECT_MEMORY_DIVISOR);

  private final long bytesMax;

  /// What each connection that wants more has got.
  private final Map<Channel, Integer> grants = new HashMap<>();

  private long grantedBytes;

  FlowWindows(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// The budget of all connections of this process.
  public static FlowWindows ofProcess() {
    return OF_PROCESS;
  }

  /// Makes the window of a new connection follow its link.
  public void tune(Channel connection) {
    connection.pipeline().addFirst(new Installer());
    var unused = connection.closeFuture().addListener(closed -> resize(connection, 0));
  }

  /// Returns the connection's new window, which is at most an equal share of the budget.
  synchronized int resize(Channel connection, int wanted) {
    grantedBytes -= Objects.requireNonNullElse(grants.remove(connection), 0);
    if (wanted <= INITIAL_BYTES || !connection.isOpen()) {
      return INITIAL_BYTES;
    }
    long available = Math.min(bytesMax - grantedBytes, bytesMax / (grants.size() + 1));
    int extra = (int) Math.min(wanted - INITIAL_BYTES, available);
    grants.put(connection, extra);
    grantedBytes += extra;
    return INITIAL_BYTES + extra;
  }

  /// Whether connections must return what they do not use.
  synchronized boolean isScarce() {
    return grantedBytes > bytesMax / 2;
  }

  /// The HTTP/2 codec is added only after the negotiation of TLS and of the protocol.
  private final class Installer extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var http2 = context.pipeline().context(Http2ConnectionHandler.class);
      if (http2 != null) {
        var codec = (Http2ConnectionHandler) http2.handler();
        codec.decoder().frameListener(new WindowTuner(FlowWindows.this, http2, codec));
        context.pipeline().remove(this);
      }
      context.fireChannelRead(message);
    }
  }
}
