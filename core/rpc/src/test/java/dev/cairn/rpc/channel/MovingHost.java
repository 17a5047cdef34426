package dev.cairn.rpc.channel;

import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.SystemEnv;
import io.grpc.ConnectivityState;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A child process that moves a server to another address, and exits once a channel has followed.
final class MovingHost {
  static final String ZONE_PROPERTY = "zone.file";

  private static final String HOST = "moving.localhost";

  private MovingHost() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var loops = SystemEnv.create().loops();
    try (var eventLoops = EventLoops.open("moving", 1);
        var pool = new ChannelPool(eventLoops, loops, ChannelPool.Config.DEFAULT)) {
      int port = 0;
      for (var ip : List.of("127.0.0.1", "127.0.0.2")) {
        Files.writeString(Path.of(System.getProperty(arguments[0])), ip + " " + HOST);
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(ip, port)).build().start();
        port = server.getPort();
        var channel = pool.channel(HOST + ":" + port);
        await().forever().until(() -> channel.getState(true) == ConnectivityState.READY);
        server.shutdownNow().awaitTermination();
        await().forever().until(() -> channel.getState(false) != ConnectivityState.READY);
      }
    }
  }

  /// Stands in for DNS, behind the JVM's cache. The JVM prefers a hosts file to it.
  public static final class FakeDns extends InetAddressResolverProvider
      implements InetAddressResolver {
    @Override
    public InetAddressResolver get(Configuration configuration) {
      return this;
    }

    @Override
    public String name() {
      return "fake";
    }

    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
        throws UnknownHostException {
      if (!host.equalsIgnoreCase(HOST)) {
        throw new UnknownHostException(host);
      }
      try {
        var line = Files.readString(Path.of(System.getProperty(ZONE_PROPERTY)));
        return Stream.of(InetAddress.ofLiteral(line.split(" ", -1)[0]));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
      throw new UnknownHostException();
    }
  }
}
