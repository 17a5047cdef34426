package dev.cairn.benchmarks.limits;

import dev.cairn.rpc.channel.EventLoops;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// A PD and a store on one loopback port that answer at once and store nothing. A load generator
/// reaches its highest possible rate against it.
public final class NullServer {
  /// Is created in the working directory once the port is open.
  public static final String READY_FILE = "null.ready";

  private NullServer() {}

  /// Takes the port, and runs until it is killed.
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int port = Integer.parseInt(arguments[0]);
    try (var loops = EventLoops.open("grpc", 2)) {
      var server =
          NettyServerBuilder.forAddress(
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
              .channelType(loops.serverChannelType())
              .bossEventLoopGroup(loops.group())
              .workerEventLoopGroup(loops.group())
              .directExecutor()
              .permitKeepAliveTime(1, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .addService(new NullPd("127.0.0.1:" + port))
              .addService(new NullStore())
              .build()
              .start();
      Files.createFile(Path.of(READY_FILE));
      server.awaitTermination();
    }
  }
}
