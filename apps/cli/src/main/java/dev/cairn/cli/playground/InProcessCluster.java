package dev.cairn.cli.playground;

import dev.cairn.cli.log.LogLevelRoute;
import dev.cairn.embedded.internal.LocalServers;
import dev.cairn.server.StoreServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs all playground servers in this process.
final class InProcessCluster implements PlaygroundCluster {
  private final PlaygroundConfig plan;
  private final LocalServers servers;

  InProcessCluster(PlaygroundConfig plan) {
    this.plan = plan;
    this.servers =
        new LocalServers("playground", plan.stores().getFirst().server().grpcConcurrency());
  }

  @Override
  public void startPd() {
    servers.startPd(plan.pd(), List.of(LogLevelRoute.of(false)));
  }

  @Override
  public void startStore(int index) {
    var config = plan.stores().get(index);
    servers.startStore(config, StoreServer.plan(config).share(plan.stores().size()));
  }

  @Override
  public CompletableFuture<Throwable> failure() {
    return servers.failure();
  }

  @Override
  public boolean exitsOnFailure() {
    return true;
  }

  @Override
  public void stop() {
    servers.close();
  }
}
