package dev.cairn.server.extension;

import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Env;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.access.AccessControl;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.server.raw.RawRules;
import dev.cairn.server.txn.TxnRpcs;
import dev.cairn.server.txn.TxnRules;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a store gives to its extensions when it opens them.
///
/// @param env the environment, whose threads the readiness checks watch
/// @param unwatchedEnv the same for loops whose tasks may take long
/// @param gate has the Raft store once that has started
/// @param rawRules the API version, the limits of keys and the cluster's clock
/// @param access null without roles
/// @param teardown closes resources when the store stops or fails to start
/// @param onFatal stops the store
/// @param onRequestFailure receives an exception that a request handler threw
public record StoreContext(
    long clusterId,
    Env env,
    Env unwatchedEnv,
    Path dataDir,
    Settings settings,
    MemoryPlan memory,
    PrometheusRegistry metrics,
    StartupGate gate,
    BooleanSupplier hasDiskSpace,
    RawRules rawRules,
    TxnRules txnRules,
    TxnRpcs.Dependencies txn,
    @Nullable AccessControl access,
    Teardown teardown,
    Consumer<Throwable> onFatal,
    Consumer<RuntimeException> onRequestFailure) {
  /// How the store's API version encodes keys and values.
  public RawFormat format() {
    return rawRules.format();
  }
}
