package dev.cairn.server.feature.quota;

import dev.cairn.base.error.Invariant;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.grpc.CallerNames;
import dev.cairn.server.grpc.GrpcServer;
import dev.cairn.server.handler.RequestLimiter;

/// Puts a [TenantLimiter] before the store's handlers, and reports its use to PD.
public final class QuotaExtension implements StoreExtension {
  private final StoreContext context;
  private final TenantLimiter limiter;

  public QuotaExtension(StoreContext context) {
    var clock = context.env().clock();
    var waiting =
        new MemoryQuota("requests that wait for a quota", context.memory().arriving() / 4, clock);
    this.context = context;
    this.limiter =
        new TenantLimiter(
            new TenantLimiter.Dependencies(
                clock,
                context.format(),
                CallerNames::current,
                waiting,
                GrpcServer::scheduleOnEventLoop),
            context.metrics());
  }

  @Override
  public RequestPaths intercept(RequestPaths paths) {
    Invariant.check(paths.limiter().equals(RequestLimiter.NONE), "a store has one request limiter");
    return paths.withLimiter(limiter);
  }

  @Override
  public void start(RunningStore running) {
    long store = running.store().id();
    var loop = context.env().loops().open("store-" + store + "-quota", context.onFatal());
    context.teardown().push("quota reporter", loop::close);
    new QuotaReporter(store, limiter, running.pd(), loop).start();
  }
}
