package dev.cairn.it.cluster;

import dev.cairn.net.port.FreePorts;
import dev.cairn.rpc.tls.TlsConfig;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;

/// Runs the installed etcd as an empty single-node cluster, the reference for PD's etcd API.
public final class Etcd implements AutoCloseable {
  private final ChannelCache channels = new ChannelCache(TlsConfig.NONE);
  private final String address = "127.0.0.1:" + FreePorts.next();
  private final ExternalProgram program;

  /// Starts etcd and waits until it serves.
  public Etcd() {
    var peers = "http://127.0.0.1:" + FreePorts.next();
    var clients = "http://" + address;
    var home = ExternalProgram.home("etcd");
    program =
        ExternalProgram.start(
            home,
            "etcd",
            "--data-dir=" + home.resolve("data"),
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers);
    RealCluster.awaiting("etcd serves")
        .failFast("etcd has ended", program::hasExited)
        .until(() -> {
          channels.retryNow();
          var health = HealthGrpc.newBlockingStub(channel());
          return health.check(HealthCheckRequest.getDefaultInstance()).getStatus()
              == ServingStatus.SERVING;
        });
  }

  /// A channel to the client port.
  public ManagedChannel channel() {
    return channels.to(address);
  }

  @Override
  public void close() {
    channels.close();
    program.close();
  }
}
