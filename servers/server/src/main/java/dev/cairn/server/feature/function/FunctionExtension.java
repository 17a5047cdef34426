package dev.cairn.server.feature.function;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loop;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.StoreFunction;
import dev.cairn.functions.builtin.BuiltIns;
import dev.cairn.functions.run.Call;
import dev.cairn.functions.run.CallOutcome;
import dev.cairn.functions.run.FunctionScheduler;
import dev.cairn.functions.run.HiddenPairs;
import dev.cairn.functions.run.KeyFormat;
import dev.cairn.functions.wasm.DeployedFunctions;
import dev.cairn.mvcc.read.TxnValues;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.rpc.placement.FunctionCatalogClient;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.grpc.CallerNames;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import dev.cairn.server.raw.RawRpcs;
import dev.cairn.server.txn.TxnRpcs;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import kvproto.cairnpb.FunctionCall;
import kvproto.cairnpb.FunctionResult;
import kvproto.kvrpcpb.RawCoprocessorRequest;

/// Owns the threads and the loaded code of a store's functions. Thread-safe.
public final class FunctionExtension implements StoreExtension {
  private static final int REGIONS_WAITING_MAX = 10_000;

  /// Four times the memory that one running function may have.
  private static final long HEAP_BYTES_PER_THREAD = 128L << 20;

  private final StoreContext context;
  private final WriteGuard guard;
  private final Loop loader;
  private final FunctionScheduler scheduler;
  private final DeployedFunctions deployed;
  private final Counter calls;

  public FunctionExtension(StoreContext context, RequestPaths paths, int threadsMax) {
    // Compiling takes seconds, which the readiness checks would take for a blocked thread.
    var loops = context.unwatchedEnv().loops();
    var clock = context.rawRules().clock();
    var metrics = context.metrics();
    long heapBytes = context.memory().heap();
    int threads = Math.clamp(heapBytes / HEAP_BYTES_PER_THREAD, 1, threadsMax);
    this.context = context;
    this.guard = paths.guard();
    // The watchdog closes last, since only it can end an endless loop.
    var watchdog = loops.open("function-watchdog", context.onFatal());
    context.teardown().push("function watchdog", watchdog::close);
    var pool = loops.pool("function", threads, REGIONS_WAITING_MAX, context.onFatal());
    context.teardown().push("function pool", pool::close);
    this.loader = loops.open("function-loader", context.onFatal());
    context.teardown().push("function loader", loader::close);
    this.scheduler =
        new FunctionScheduler(
            paths.kv(),
            pool,
            new KeyFormat(
                context.format(),
                context.rawRules().keyBytesMax(),
                hiddenPairs(context.format()),
                () -> context.txn().format().allows(FormatLevel.LEVEL_4)),
            clock,
            context.onRequestFailure());
    this.deployed = new DeployedFunctions(watchdog, clock, heapBytes);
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

  @Override
  public RequestPaths intercept(RequestPaths paths) {
    var held = scheduler.heldWrites();
    var next = paths.rawWrites();
    return paths.withRawWrites(
        (region, write) -> held.submit(region, () -> next.submit(region, write)));
  }

  @Override
  public List<Rpc.Bound<?, ?>> rpcs(RawRpcs raw, TxnRpcs txn) {
    return List.of(RawCoprocessor.ROW.bind(new RawCoprocessor(raw.writer(), this, raw.remover())));
  }

  /// Begins to follow the deployments in PD.
  @Override
  public void start(RunningStore running) {
    var catalog = new FunctionCatalogClient(running.pd());
    new FunctionLoader(running.store().id(), catalog, deployed, loader).start();
  }

  /// Runs a validated request. Call it on the request's event loop.
  void call(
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
    var formatGate = context.txn().format();
    if (!formatGate.allows(FormatLevel.LEVEL_3)) {
      done.accept(
          formatGate.target().includes(FormatLevel.LEVEL_3)
              ? new CallOutcome.Refused(RegionError.ServerBusy.awaiting(FormatLevel.LEVEL_3))
              : new CallOutcome.Failed(
                  "functions need format level 3; finish the upgrade, and see cairn ctl format-level",
                  FunctionResult.getDefaultInstance()));
      return;
    }
    // Resolved when it runs, so that a repeat finds its receipt even if the function is gone.
    StoreFunction function = call -> resolve(name, request.getCoprVersionReq()).run(call);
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
    var call = new Call(name, function, ranges, input, CallerNames.current(), onExpired, null);
    submit(
        request,
        call,
        isCancelled,
        outcome -> {
          calls.labelValues(metricName, label(outcome)).inc();
          done.accept(outcome);
        });
  }

  /// A refused call still runs: it may only read, or be the repetition of one that has a receipt.
  private void submit(
      RawCoprocessorRequest request,
      Call call,
      BooleanSupplier isCancelled,
      Consumer<CallOutcome> done) {
    var leader = RegionRequests.leaderContext(request.getContext());
    if (call.input().getReadOnly()) {
      scheduler.submit(leader, call, isCancelled, done);
      return;
    }
    switch (guard.admit(request.getContext(), WrittenKeys.of(request.getRanges(0).getStartKey()))) {
      case WriteGuard.Admitted admitted ->
          admitted.<CallOutcome>run(
              done::accept, answer -> scheduler.submit(leader, call, isCancelled, answer::send));
      case WriteGuard.Refused(var reason) ->
          scheduler.submit(leader, call.withWriteRefusal(reason), isCancelled, done);
      case WriteGuard.NotReady(var error) -> done.accept(new CallOutcome.Refused(error));
    }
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

  private static HiddenPairs hiddenPairs(RawFormat format) {
    return format == RawFormat.V1
        ? new HiddenPairs(TxnValues::mayContain, TxnValues::contains)
        : HiddenPairs.NONE;
  }
}
