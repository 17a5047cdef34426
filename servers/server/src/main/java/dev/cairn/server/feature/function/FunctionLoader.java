package dev.cairn.server.feature.function;

import dev.cairn.base.env.Loop;
import dev.cairn.functions.wasm.DeployedFunctions;
import dev.cairn.net.placement.FunctionCatalogClient;
import dev.cairn.net.placement.LogTaskClient;
import java.time.Duration;
import java.util.List;

/// Loads the functions that PD lists, and refills their pools. While PD cannot be reached, the
/// loaded ones keep serving.
///
/// Thread: `loop`.
record FunctionLoader(long store, FunctionCatalogClient pd, DeployedFunctions deployed, Loop loop) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REFILL_INTERVAL = Duration.ofMillis(20);

  void start() {
    loop.execute(this::poll);
    loop.execute(this::refill);
  }

  private void poll() {
    var loaded = deployed.byName().values().stream().map(DeployedFunctions.Loaded::status).toList();
    var _ =
        pd.heartbeat(store, loaded)
            .whenComplete((definitions, failure) ->
                loop.execute(() -> {
                  boolean hasChanged =
                      failure == null
                          ? deployed.update(definitions)
                          : LogTaskClient.isUnsupported(failure) && deployed.update(List.of());
                  loop.schedule(hasChanged ? Duration.ZERO : POLL_INTERVAL, this::poll);
                }));
  }

  private void refill() {
    deployed.refill();
    loop.schedule(deployed.byName().isEmpty() ? POLL_INTERVAL : REFILL_INTERVAL, this::refill);
  }
}
