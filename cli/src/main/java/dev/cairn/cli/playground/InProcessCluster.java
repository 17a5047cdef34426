package dev.cairn.cli.playground;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.log.LogLevelRoute;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.pd.PdServer;
import dev.cairn.server.StoreServer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs all playground servers in this process, on shared event loops.
final class InProcessCluster implements PlaygroundCluster {
  private final PlaygroundConfig plan;
  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops;
  private final Deque<Runnable> closeActions = new ArrayDeque<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private boolean stopping;

  InProcessCluster(PlaygroundConfig plan) {
    this.plan = plan;
    this.eventLoops = EventLoops.open("grpc", plan.stores().getFirst().server().grpcConcurrency());
    closeActions.push(eventLoops::close);
  }

  @Override
  public synchronized void startPd() {
    checkNotStopping();
    var server = PdServer.start(env, plan.pd().toConfig(), List.of(LogLevelRoute.of(false)));
    closeActions.push(server::close);
    var _ = server.failure().whenComplete((_, thrown) -> failure.complete(thrown));
  }

  @Override
  public synchronized void startStore(int index) {
    checkNotStopping();
    var config = plan.stores().get(index);
    var memory = StoreServer.plan(config).share(plan.stores().size());
    var server = StoreServer.start(env, eventLoops, memory, config);
    closeActions.push(server::close);
    var _ = server.fatal().thenAccept(failure::complete);
  }

  private void checkNotStopping() {
    if (stopping) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the playground is being stopped");
    }
  }

  @Override
  public CompletableFuture<Throwable> failure() {
    return failure;
  }

  @Override
  public boolean exitsOnFailure() {
    return true;
  }

  @Override
  public synchronized void stop() {
    stopping = true;
    while (!closeActions.isEmpty()) {
      closeActions.pop().run();
    }
  }
}
