package dev.cairn.server;

import dev.cairn.base.env.Env;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.ShedLoad;
import dev.cairn.server.config.LiveSettings;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.server.pd.ClusterClock;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// What all components of one [StoreServer] share.
///
/// @param env the environment, whose threads the readiness checks watch
/// @param unwatchedEnv the same for loops whose tasks may take long, such as compactions
/// @param clusterClock the time for TTLs and SQL, in place of the environment's wall clock
/// @param config the configuration at start; `settings` has the current one
/// @param gate the way to the Raft store for components that open before it
/// @param onFatal stops the store
/// @param onRequestFailure receives an exception that a request handler threw
/// @param isWarm whether the process has finished its warm-up
record ServerContext(
    Env env,
    Env unwatchedEnv,
    ClusterClock clusterClock,
    StoreServerConfig config,
    LiveSettings settings,
    MemoryPlan memory,
    PrometheusRegistry metrics,
    ShedLoad shedLoad,
    StartupGate gate,
    Consumer<Throwable> onFatal,
    Consumer<RuntimeException> onRequestFailure,
    BooleanSupplier isWarm) {
  /// The memory quota of requests in flight.
  MemoryQuota newRequestQuota() {
    long bytes = Math.min(config.server().inFlightMax().bytes(), memory.requests());
    return new MemoryQuota("requests in flight on this store", bytes, env.clock(), shedLoad);
  }

  /// The earlier of `timestamp` and the store's own wall clock. Expired pairs are deleted only up
  /// to that, so that no single wrong clock destroys any.
  long capAtOwnClock(long timestamp) {
    return Math.min(timestamp, Timestamps.ofMillis(env.clock().wallMillis()));
  }
}
