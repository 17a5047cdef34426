package dev.cairn.server.feature.quota;

import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.Invariant;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.grpc.CallerNames;
import dev.cairn.server.grpc.GrpcServer;
import dev.cairn.server.handler.RequestLimiter;
import java.time.Duration;
import kvproto.cairnpb.QuotaHeartbeatRequest;
import kvproto.cairnpb.QuotaHeartbeatResponse;
import org.jspecify.annotations.Nullable;

/// Puts a [TenantLimiter] before the store's handlers, and reports its use to PD.
public final class QuotaExtension implements StoreExtension {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);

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
    Periodic.poll(loop, () -> running.pd().quotaHeartbeat(usage(store)), this::takeShares);
  }

  private QuotaHeartbeatRequest usage(long store) {
    return QuotaHeartbeatRequest.newBuilder()
        .setStoreId(store)
        .addAllUsage(limiter.takeUsage())
        .build();
  }

  /// While PD cannot be reached, the last shares stay in force.
  private Duration takeShares(
      @Nullable QuotaHeartbeatResponse response, @Nullable Throwable failure) {
    if (response != null) {
      limiter.update(response.getSharesList());
    }
    return failure == null ? INTERVAL : RETRY_INTERVAL;
  }
}
