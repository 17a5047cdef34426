package dev.cairn.it.cluster;

import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A single PD without stores, in a temporary directory.
public final class StandalonePd implements AutoCloseable {
  private final ChannelCache channels = new ChannelCache();
  private final Path home;
  private final Member pd;

  /// Starts PD and waits until it serves.
  public StandalonePd() {
    try {
      home = Files.createTempDirectory("cairn-it-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    pd = Member.pd(home, "pd", List.of());
    start();
  }

  /// Starts or restarts PD and waits until it serves.
  public void start() {
    pd.process().start();
    RealCluster.awaiting("PD serves")
        .failFast("PD is dead", () -> !pd.process().isAlive())
        .until(() -> {
          channels.retryNow();
          var health = HealthGrpc.newBlockingStub(channel());
          return health.check(HealthCheckRequest.getDefaultInstance()).getStatus()
              == ServingStatus.SERVING;
        });
  }

  /// Sends SIGKILL and waits for the exit.
  public void kill() {
    pd.process().kill();
  }

  /// `host:port`.
  public String address() {
    return pd.address();
  }

  /// Queries this PD.
  public PdView view() {
    return new PdView(channels, () -> List.of(pd.address()));
  }

  /// A channel to the client port.
  public ManagedChannel channel() {
    return channels.to(pd.address());
  }

  @Override
  public void close() {
    channels.close();
    pd.process().close();
    Member.deleteTree(home);
  }
}
