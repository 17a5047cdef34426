package dev.cairn.cli.playground;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.log.LogPage;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.pd.PdServer;
import dev.cairn.server.StoreServer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Runs all playground servers in this process, on shared event loops.
final class InsideParts implements Parts {
  private final Plan plan;
  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops;
  private final Deque<Runnable> ends = new ArrayDeque<>();
  private final CompletableFuture<Throwable> broken = new CompletableFuture<>();
  private boolean stopping;

  InsideParts(Plan plan) {
    this.plan = plan;
    this.eventLoops = EventLoops.open("grpc", plan.stores().getFirst().server().grpcConcurrency());
    ends.push(eventLoops::close);
  }

  @Override
  public synchronized void startPd() {
    mustRun();
    var server = PdServer.start(env, plan.pd().toConfig(), List.of(LogPage.of(false)));
    ends.push(server::close);
    var _ = server.failure().whenComplete((_, thrown) -> broken.complete(thrown));
  }

  @Override
  public synchronized void startStore(int index) {
    mustRun();
    var config = plan.stores().get(index);
    var memory = StoreServer.plan(config).share(plan.stores().size());
    var server = StoreServer.start(env, eventLoops, memory, config);
    ends.push(server::close);
    var _ = server.fatal().thenAccept(broken::complete);
  }

  private void mustRun() {
    if (stopping) {
      throw new CairnException(ErrorCode.REQUEST_FAILED, "the playground is being stopped");
    }
  }

  @Override
  public CompletableFuture<Throwable> broken() {
    return broken;
  }

  @Override
  public boolean endsWhenBroken() {
    return true;
  }

  @Override
  public synchronized void stop() {
    stopping = true;
    while (!ends.isEmpty()) {
      ends.pop().run();
    }
  }
}
