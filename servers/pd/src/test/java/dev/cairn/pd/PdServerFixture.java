package dev.cairn.pd;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.pd.config.PdConfig;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import kvproto.metapb.Peer;
import kvproto.metapb.Region;
import kvproto.metapb.RegionEpoch;
import kvproto.metapb.Store;
import kvproto.pdpb.BootstrapRequest;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Starts each test with a real PD on a local port, and a channel to it.
public abstract class PdServerFixture {
  protected static final Region REGION =
      Region.newBuilder()
          .setId(2)
          .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
          .addPeers(Peer.newBuilder().setId(3).setStoreId(1))
          .build();

  @TempDir protected Path dir;
  protected PdServer pd;
  protected ManagedChannel channel;
  protected PDGrpc.PDBlockingStub calls;
  protected RequestHeader header;

  protected Env env() {
    return SystemEnv.create();
  }

  protected PdConfig config() {
    return PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0");
  }

  @BeforeEach
  protected void startCluster() {
    startPd();
    header = RequestHeader.newBuilder().setClusterId(pd.clusterId()).build();
  }

  /// Keeps [#header], so that calls fail if a restart has changed the cluster's id.
  protected void startPd() {
    pd = PdServer.start(env(), config());
    channel =
        NettyChannelBuilder.forTarget(pd.clientAddress())
            .usePlaintext()
            .maxInboundMessageSize(64 << 20)
            .build();
    calls = PDGrpc.newBlockingStub(channel);
  }

  @AfterEach
  protected void stop() {
    channel.shutdownNow();
    pd.close();
  }

  /// Store 1 gets [#REGION].
  protected BootstrapRequest bootstrap() {
    var store = Store.newBuilder().setId(1).setAddress("h1:20160").setVersion("8.5.0");
    return BootstrapRequest.newBuilder()
        .setHeader(header)
        .setStore(store)
        .setRegion(REGION)
        .build();
  }
}
