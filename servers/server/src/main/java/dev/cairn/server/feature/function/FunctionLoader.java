package dev.cairn.server.feature.function;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.functions.wasm.DeployedFunctions;
import dev.cairn.rpc.placement.FunctionCatalogClient;
import java.time.Duration;
import java.util.List;
import kvproto.cairnpb.FunctionDefinition;
import kvproto.cairnpb.LoadedFunction;
import org.jspecify.annotations.Nullable;

/// Loads the functions that PD lists, and refills their pools. While PD cannot be reached, the
/// loaded ones keep serving.
///
/// Thread: `loop`.
record FunctionLoader(long store, FunctionCatalogClient pd, DeployedFunctions deployed, Loop loop) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REFILL_INTERVAL = Duration.ofMillis(20);

  void start() {
    Periodic.poll(loop, () -> pd.heartbeat(store, loaded()), (definitions, _) -> load(definitions));
    loop.execute(this::refill);
  }

  private List<LoadedFunction> loaded() {
    return deployed.byName().values().stream().map(DeployedFunctions.Loaded::status).toList();
  }

  private Duration load(@Nullable List<FunctionDefinition> definitions) {
    boolean hasChanged = definitions != null && deployed.update(definitions);
    return hasChanged ? Duration.ZERO : POLL_INTERVAL;
  }

  private void refill() {
    deployed.refill();
    loop.schedule(deployed.byName().isEmpty() ? POLL_INTERVAL : REFILL_INTERVAL, this::refill);
  }
}
