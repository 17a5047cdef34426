package dev.cairn.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;

final class StoreRpcClientTest {
  @Test
  void aCallToAnUnresponsiveStoreTimesOut() throws IOException {
    var eventLoops = EventLoops.open("test", 1);
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var channels =
            new ChannelPool(eventLoops, SystemEnv.create().loops(), ChannelPool.Config.DEFAULT);
        var timers = new ClientTimers(eventLoops)) {
      var calls = new StoreRpcClient(channels, timers);
      var response =
          calls.call(
              "127.0.0.1:" + silent.getLocalPort(),
              TikvGrpc.getRawGetMethod(),
              RawGetRequest.getDefaultInstance(),
              Duration.ofMillis(1));
      assertThatThrownBy(response::get)
          .cause()
          .satisfies(broken ->
              assertThat(Status.fromThrowable(broken).getCode()).isEqualTo(Status.Code.CANCELLED))
          .hasMessageContaining("no response within 1 ms");
    } finally {
      eventLoops.close();
    }
  }
}
