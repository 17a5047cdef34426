package dev.cairn.rpc.channel;

import dev.cairn.base.env.Loops;
import dev.cairn.rpc.tls.Tls;
import io.grpc.ClientInterceptor;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.ManagedChannel;
import io.grpc.ProxyDetector;
import io.grpc.Status;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Caches one gRPC channel per address and lane, opened on first use. Thread-safe; only [#close]
/// blocks.
///
/// Call callbacks run on the event loops and must not block. Idle channels also send keepalive
/// pings, so a dead peer is detected within [Config#keepAliveTime] plus [Config#keepAliveTimeout].
/// Beyond [Config#channelsMax], the least recently used channel is shut down: its calls complete,
/// and new calls on it are rejected.
public final class ChannelPool implements AutoCloseable {
  /// Channel settings.
  ///
  /// @param connectTimeout for the TCP connection
  /// @param keepAliveTime between pings
  /// @param keepAliveTimeout how long a ping may stay unanswered
  /// @param inboundMessageMaxBytes the largest response accepted
  /// @param channelsMax the maximum number of cached channels
  /// @param tls the TLS settings; the caller closes them
  public record Config(
      Duration connectTimeout,
      Duration keepAliveTime,
      Duration keepAliveTimeout,
      int inboundMessageMaxBytes,
      int channelsMax,
      Tls tls) {
    /// The defaults for stores and tools, without TLS.
    public static final Config DEFAULT =
        new Config(
            Duration.ofSeconds(3),
            Duration.ofSeconds(10),
            Duration.ofSeconds(3),
            512 << 20,
            1024,
            Tls.NONE);

    /// A copy with other TLS settings.
    public Config with(Tls other) {
      return new Config(
          connectTimeout,
          keepAliveTime,
          keepAliveTimeout,
          inboundMessageMaxBytes,
          channelsMax,
          other);
    }
  }

  private static final long CLOSE_SECONDS_MAX = 2;

  private record ChannelKey(String address, int lane) {}

  private final EventLoops eventLoops;
  private final Loops loops;
  private final Config config;
  private final @Nullable InetSocketAddress proxy;
  private final @Nullable SslContext sslContext;
  private final Map<ChannelKey, ManagedChannel> channels = new LinkedHashMap<>(16, 0.75f, true);
  private final List<ClientInterceptor> interceptors;
  private boolean isLoopbackOnly;
  private boolean closed;

  /// Creates a pool whose connections run on `eventLoops`. `loops` provides threads for DNS
  /// lookups.
  public ChannelPool(EventLoops eventLoops, Loops loops, Config config) {
    this(eventLoops, loops, config, null, List.of());
  }

  /// Creates a pool with interceptors for all calls, which connects through the HTTP CONNECT proxy
  /// `proxy`. If that is null, the JVM's proxy settings apply.
  public ChannelPool(
      EventLoops eventLoops,
      Loops loops,
      Config config,
      @Nullable InetSocketAddress proxy,
      List<ClientInterceptor> interceptors) {
    this.interceptors = interceptors;
    this.proxy = proxy;
    this.eventLoops = eventLoops;
    this.loops = loops;
    this.config = config;
    this.sslContext = config.tls.isOn() ? config.tls.forClient() : null;
  }

  /// A new pool with the same settings on other event loops.
  public ChannelPool on(EventLoops others) {
    var pool = new ChannelPool(others, loops, config, proxy, interceptors);
    pool.isLoopbackOnly = isLoopbackOnly;
    return pool;
  }

  /// A pool for ports of this process. It connects to the loopback interface, and uses the host of
  /// an address only to verify the certificate.
  public static ChannelPool toLoopback(EventLoops eventLoops, Loops loops, Tls tls) {
    var pool = new ChannelPool(eventLoops, loops, Config.DEFAULT.with(tls));
    pool.isLoopbackOnly = true;
    return pool;
  }

  /// The channel to `host:port`.
  public ManagedChannel channel(String address) {
    return channel(address, 0);
  }

  /// One of several connections to the same address.
  public ManagedChannel channel(String address, int lane) {
    @Nullable ManagedChannel evicted = null;
    ManagedChannel channel;
    synchronized (channels) {
      if (closed) {
        throw new IllegalStateException("the channel pool is closed");
      }
      var key = new ChannelKey(address, lane);
      channel = channels.get(key);
      if (channel == null) {
        channel = open(address);
        channels.put(key, channel);
        evicted = evictIfFull();
      }
    }
    if (evicted != null) {
      evicted.shutdown();
    }
    return channel;
  }

  private @Nullable ManagedChannel evictIfFull() {
    if (channels.size() <= config.channelsMax) {
      return null;
    }
    Iterator<ManagedChannel> eldest = channels.values().iterator();
    ManagedChannel evicted = eldest.next();
    eldest.remove();
    return evicted;
  }

  private ManagedChannel open(String address) {
    return builderFor(HostPort.parse(address, "a peer's address"))
        .negotiationType(sslContext == null ? NegotiationType.PLAINTEXT : NegotiationType.TLS)
        .sslContext(sslContext)
        .eventLoopGroup(eventLoops.group())
        .channelFactory(this::newConnection, InetSocketAddress.class)
        .withOption(
            ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(config.connectTimeout.toMillis()))
        .proxyDetector(proxy == null ? null : through(proxy))
        .intercept(interceptors)
        .directExecutor()
        .offloadExecutor(task -> loops.spawnOnPlatformThread("resolve-" + address, task))
        .flowControlWindow(FlowWindows.INITIAL_BYTES)
        .compressorRegistry(FastGzip.registry())
        .disableRetry()
        .disableServiceConfigLookUp()
        .keepAliveTime(config.keepAliveTime.toNanos(), TimeUnit.NANOSECONDS)
        .keepAliveTimeout(config.keepAliveTimeout.toNanos(), TimeUnit.NANOSECONDS)
        .keepAliveWithoutCalls(true)
        .maxInboundMessageSize(config.inboundMessageMaxBytes)
        .build();
  }

  private Channel newConnection() {
    var connection = new ReflectiveChannelFactory<>(eventLoops.clientChannelType()).newChannel();
    config.tls.connections().watch(connection);
    FlowWindows.ofProcess().tune(connection);
    return connection;
  }

  /// See [dev.cairn.rpc.tls.TlsConnections#drainCount].
  public long drainCount() {
    return config.tls.connections().drainCount();
  }

  /// A store may advertise a host that only other languages' clients accept. It counts as
  /// unreachable.
  private NettyChannelBuilder builderFor(HostPort target) {
    if (isLoopbackOnly) {
      var socket = new InetSocketAddress(InetAddress.getLoopbackAddress(), target.port());
      return NettyChannelBuilder.forAddress(socket).overrideAuthority(target.toString());
    }
    if (target.isValidTarget()) {
      return NettyChannelBuilder.forAddress(target.host(), target.port());
    }
    String reason = "cannot connect to " + target + "; " + HostPort.HOST_SYNTAX;
    return NettyChannelBuilder.forAddress("localhost", 0)
        .intercept(new FailingInterceptor(Status.UNAVAILABLE.withDescription(reason)));
  }

  private static ProxyDetector through(InetSocketAddress proxy) {
    return target ->
        HttpConnectProxiedSocketAddress.newBuilder()
            .setProxyAddress(proxy)
            .setTargetAddress((InetSocketAddress) target)
            .build();
  }

  /// Makes the channels to `address` reconnect now; gRPC would wait up to two minutes after
  /// failures. For callers with their own backoff.
  public void retryNow(String address) {
    for (ManagedChannel channel : channelsTo(address, false)) {
      channel.resetConnectBackoff();
    }
  }

  /// Closes the channels to `address`. Calls in progress fail, and the next call reconnects.
  public void drop(String address) {
    for (ManagedChannel channel : channelsTo(address, true)) {
      channel.shutdownNow();
    }
  }

  private List<ManagedChannel> channelsTo(String address, boolean remove) {
    var found = new ArrayList<ManagedChannel>();
    synchronized (channels) {
      Iterator<Map.Entry<ChannelKey, ManagedChannel>> entries = channels.entrySet().iterator();
      while (entries.hasNext()) {
        var entry = entries.next();
        if (entry.getKey().address.equals(address)) {
          found.add(entry.getValue());
          if (remove) {
            entries.remove();
          }
        }
      }
    }
    return found;
  }

  /// Closes all channels. Calls in progress fail.
  @Override
  public void close() {
    List<ManagedChannel> open;
    synchronized (channels) {
      closed = true;
      open = new ArrayList<>(channels.values());
      channels.clear();
    }
    for (ManagedChannel channel : open) {
      channel.shutdownNow();
    }
    try {
      for (ManagedChannel channel : open) {
        channel.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
      }
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
    }
  }
}
