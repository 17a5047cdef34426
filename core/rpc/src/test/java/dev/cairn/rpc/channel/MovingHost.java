package dev.cairn.rpc.channel;

import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.SystemEnv;
import io.grpc.ConnectivityState;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A child process that moves a server to another address, and exits once a channel has followed.
final class MovingHost {
  private static final String HOST = "moving.localhost";

  private MovingHost() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var loops = SystemEnv.create().loops();
    try (var eventLoops = EventLoops.open("moving", 1);
        var pool = new ChannelPool(eventLoops, loops, ChannelPool.Config.DEFAULT)) {
      int port = 0;
      for (var ip : List.of("127.0.0.1", "127.0.0.2")) {
        Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), ip + " " + HOST);
        var server = NettyServerBuilder.forAddress(new InetSocketAddress(ip, port)).build().start();
        port = server.getPort();
        var channel = pool.channel(HOST + ":" + port);
        await().forever().until(() -> channel.getState(true) == ConnectivityState.READY);
        server.shutdownNow().awaitTermination();
        await().forever().until(() -> channel.getState(false) != ConnectivityState.READY);
      }
    }
  }
}
