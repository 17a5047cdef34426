package dev.cairn.pd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.config.PdConfig;
import io.grpc.StatusException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import kvproto.pdpb.TsoRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How far a client can move a real PD's timestamps ahead of the clock.
final class TsoLeadTest {
  private static final int REQUESTS = 3_000;

  @Test
  void theLargestRequestsAreAllServedButCannotOutrunTheClock(@TempDir Path dir)
      throws StatusException, InterruptedException {
    var env = SystemEnv.create();
    try (var pd = PdServer.start(env, PdConfig.of(dir, "http://127.0.0.1:0"))) {
      var channel = NettyChannelBuilder.forTarget(pd.clientAddress()).usePlaintext().build();
      try {
        var stream = PDGrpc.newBlockingV2Stub(channel).withDeadlineAfter(2, TimeUnit.MINUTES).tso();
        var request =
            TsoRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setClusterId(pd.clusterId()))
                .setCount(1 << 18)
                .build();
        stream.write(request);
        long last = stream.read().getTimestamp().getPhysical();
        // A new leader may start ahead of the clock.
        long first = last;
        for (int i = 0; i < REQUESTS; i++) {
          stream.write(request);
        }
        stream.halfClose();
        long started = env.clock().wallMillis();
        for (int i = 0; i < REQUESTS; i++) {
          long physical = stream.read().getTimestamp().getPhysical();
          long now = env.clock().wallMillis();
          assertThat(physical).isGreaterThan(last);
          assertThat(physical - Math.max(now, first + now - started)).isLessThan(250);
          last = physical;
        }
        assertThat(stream.read()).isNull();
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
