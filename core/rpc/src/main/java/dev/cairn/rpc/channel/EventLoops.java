package dev.cairn.rpc.channel;

import dev.cairn.base.env.DeferredWakeups;
import dev.cairn.base.env.Loop;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The Netty I/O threads for gRPC: epoll on Linux, NIO elsewhere.
///
/// Thread-safe. The servers and clients of a process may share one instance. Its creator closes it,
/// after everything that uses it.
public final class EventLoops implements AutoCloseable {
  private static final long CLOSE_SECONDS_MAX = 5;

  private final EventLoopGroup group;
  private final boolean epoll;
  private final Runnable onClose;

  private EventLoops(EventLoopGroup group, boolean epoll, Runnable onClose) {
    this.group = group;
    this.epoll = epoll;
    this.onClose = onClose;
  }

  /// Opens `threads` loops (at least 1) whose threads are named `name-…`.
  public static EventLoops open(String name, int threads) {
    boolean epoll = Epoll.isAvailable();
    IoHandlerFactory io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    var group = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), io);
    group.forEach(thread -> thread.execute(() -> DeferredWakeups.begin(thread)));
    return new EventLoops(group, epoll, () -> stop(group));
  }

  /// A view of all the threads, whose [#close] only runs `onClose`.
  public EventLoops view(Runnable onClose) {
    return new EventLoops(group, epoll, onClose);
  }

  /// A view of one of the threads, so that connections which work together avoid cross-thread
  /// wake-ups. It stops with this instance; closing the view does nothing.
  public EventLoops one() {
    return new EventLoops(group.next(), epoll, () -> {});
  }

  /// The loops, for gRPC's builders.
  public EventLoopGroup group() {
    return group;
  }

  /// A [Loop] on one of the threads, for non-blocking code that handles input there. Close it
  /// before this instance.
  ///
  /// @param onFatal receives an exception thrown by a task; no task runs after it
  public Loop loop(Consumer<Throwable> onFatal) {
    return new IoLoop(group.next(), onFatal);
  }

  /// A [#loop] on each of the threads.
  public List<Loop> allLoops(Consumer<Throwable> onFatal) {
    var loops = new ArrayList<Loop>();
    group.forEach(thread -> loops.add(new IoLoop(thread, onFatal)));
    return loops;
  }

  /// The client channel type for this transport.
  public Class<? extends Channel> clientChannelType() {
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /// The server channel type for this transport.
  public Class<? extends ServerChannel> serverChannelType() {
    return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /// Runs the queued tasks, then stops the threads, waiting up to five seconds.
  @Override
  public void close() {
    onClose.run();
  }

  private static void stop(EventLoopGroup group) {
    var closed = group.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    closed.awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }
}
