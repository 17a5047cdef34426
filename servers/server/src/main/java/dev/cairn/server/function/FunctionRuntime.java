package dev.cairn.server.function;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.StoreFunction;
import dev.cairn.functions.builtin.BuiltIns;
import dev.cairn.functions.run.Call;
import dev.cairn.functions.run.CallOutcome;
import dev.cairn.functions.run.FunctionScheduler;
import dev.cairn.functions.run.HeldWrites;
import dev.cairn.functions.run.KeyFormat;
import dev.cairn.functions.wasm.DeployedFunctions;
import dev.cairn.net.placement.FunctionCatalogClient;
import dev.cairn.net.placement.PdClient;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.WireBytes;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.FunctionResult;
import kvproto.kvrpcpb.RawCoprocessorRequest;

/// Owns the threads and the loaded code of a store's functions. Thread-safe.
public final class FunctionRuntime implements AutoCloseable {
  private static final int REGIONS_WAITING_MAX = 10_000;

  /// Four times the memory that one running function may have.
  private static final long HEAP_BYTES_PER_THREAD = 128L << 20;

  private final Dependencies dependencies;
  private final Loops.Pool pool;
  private final Loop watchdog;
  private final Loop loader;
  private final FunctionScheduler scheduler;
  private final DeployedFunctions deployed;
  private final Counter calls;

  /// @param env its loops must not be watched for readiness, because compiling takes seconds
  /// @param callerName the certificate name of the request that this thread is dispatching
  public record Dependencies(
      Env env,
      ReplicatedKv kv,
      RawFormat format,
      int keyBytesMax,
      FormatGate formatGate,
      Supplier<String> callerName,
      Consumer<RuntimeException> onRequestFailure,
      Consumer<Throwable> onFatal) {}

  public FunctionRuntime(
      Dependencies dependencies, int threadsMax, long heapBytes, PrometheusRegistry metrics) {
    var env = dependencies.env;
    this.dependencies = dependencies;
    this.pool =
        env.loops()
            .pool(
                "function",
                Math.clamp(heapBytes / HEAP_BYTES_PER_THREAD, 1, threadsMax),
                REGIONS_WAITING_MAX,
                dependencies.onFatal);
    this.watchdog = env.loops().open("function-watchdog", dependencies.onFatal);
    this.loader = env.loops().open("function-loader", dependencies.onFatal);
    this.scheduler =
        new FunctionScheduler(
            dependencies.kv,
            pool,
            new KeyFormat(dependencies.format, dependencies.keyBytesMax),
            env.clock(),
            dependencies.onRequestFailure);
    this.deployed = new DeployedFunctions(watchdog, env.clock(), heapBytes);
    this.calls =
        Counter.builder()
            .name("cairn_function_calls_total")
            .help("Function calls by outcome (returned, failed, or refused with a Region error)")
            .labelNames("function", "outcome")
            .withoutExemplars()
            .register(metrics);
    GaugeWithCallback.builder()
        .name("cairn_function_idle_instances")
        .help("Instances of a deployed function that are ready for a call")
        .labelNames("function")
        .callback(gauge -> deployed.forEachPool((name, idle) -> gauge.call(idle, name)))
        .register(metrics);
  }

  /// Begins to follow the deployments in PD.
  public void start(long store, PdClient pd) {
    new FunctionLoader(store, new FunctionCatalogClient(pd), deployed, loader).start();
  }

  public HeldWrites heldWrites() {
    return scheduler.heldWrites();
  }

  /// Runs a validated request. Call it on the request's event loop.
  public void call(
      RawCoprocessorRequest request,
      FunctionCall input,
      BooleanSupplier isCancelled,
      Consumer<Key> onExpired,
      Consumer<CallOutcome> done) {
    var name = request.getCoprName();
    if (!deployed.isKnown() && !BuiltIns.BY_NAME.containsKey(name)) {
      done.accept(
          new CallOutcome.Refused(
              new RegionError.ServerBusy(
                  "this store has not loaded the functions from PD yet", 100)));
      return;
    }
    if (!dependencies.formatGate.allows(FormatLevel.LEVEL_3)) {
      done.accept(
          dependencies.formatGate.target().includes(FormatLevel.LEVEL_3)
              ? new CallOutcome.Refused(RegionError.ServerBusy.awaiting(FormatLevel.LEVEL_3))
              : new CallOutcome.Failed(
                  "functions need format level 3; finish the upgrade, and see cairn ctl format-level",
                  FunctionResult.getDefaultInstance()));
      return;
    }
    // Resolved when it runs, so that a repeat finds its receipt even if the function is gone.
    StoreFunction function = context -> resolve(name, request.getCoprVersionReq()).run(context);
    var metricName =
        BuiltIns.BY_NAME.containsKey(name) || deployed.byName().containsKey(name)
            ? name
            : "(unknown)";
    var ranges =
        request.getRangesList().stream()
            .map(range ->
                new KeyRange(
                    Key.of(WireBytes.of(range.getStartKey())),
                    Key.of(WireBytes.of(range.getEndKey()))))
            .toList();
    scheduler.submit(
        RegionRequests.leaderContext(request.getContext()),
        new Call(name, function, ranges, input, dependencies.callerName.get(), onExpired),
        isCancelled,
        outcome -> {
          calls.labelValues(metricName, label(outcome)).inc();
          done.accept(outcome);
        });
  }

  private StoreFunction resolve(String name, String version) {
    boolean isAnyVersion = version.isEmpty() || version.equals("*");
    var builtIn = BuiltIns.BY_NAME.get(name);
    if (builtIn != null) {
      if (!isAnyVersion) {
        throw new FunctionException("a built-in function has no versions");
      }
      return builtIn;
    }
    var loaded = deployed.byName().get(name);
    if (loaded == null) {
      throw new FunctionException("there is no such function; see cairn function list");
    }
    if (!isAnyVersion && !version.equals(loaded.status().getVersion())) {
      throw new FunctionException(
          "this store has version " + loaded.status().getVersion() + ", not the requested one");
    }
    return loaded.function();
  }

  private static String label(CallOutcome outcome) {
    return switch (outcome) {
      case CallOutcome.Returned _ -> "returned";
      case CallOutcome.Failed _ -> "failed";
      case CallOutcome.Refused _ -> "refused";
    };
  }

  /// The watchdog closes last, since only it can end an endless loop.
  @Override
  public void close() {
    loader.close();
    pool.close();
    watchdog.close();
  }
}
