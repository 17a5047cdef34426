package dev.cairn.functions.wasm;

import com.dylibso.chicory.runtime.ChicoryInterruptedException;
import com.dylibso.chicory.wasm.ChicoryException;
import com.google.protobuf.ByteString;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.functions.CallContext;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.StoreFunction;
import java.time.Duration;
import java.util.Set;
import kvproto.cairnpb.FunctionDefinition;

/// A deployed function. Each call gets a new instance, so nothing passes from one call to the next.
final class WasmFunction implements StoreFunction {
  private static final int WARM_UP_CALLS = 300;
  private static final long WARM_UP_NANOS = 200_000_000;

  private final CompiledModule module;
  private final Duration cpuMax;
  private final Set<String> callers;
  private final Loop watchdog;
  private final InstancePool<CompiledModule.Fresh> pool;

  /// Compiles the module, or throws [FunctionException].
  WasmFunction(FunctionDefinition definition, Loop watchdog) {
    this.module =
        CompiledModule.compile(
            definition.getModule().toByteArray(), definition.getMemoryBytesMax());
    this.cpuMax = Duration.ofMillis(definition.getCpuMillisMax());
    this.callers = Set.copyOf(definition.getCallersList());
    this.watchdog = watchdog;
    this.pool = new InstancePool<>(module::instantiate);
  }

  @Override
  public ByteString run(CallContext context) {
    if (!callers.isEmpty() && !callers.contains(context.caller())) {
      throw new FunctionException(
          "permission denied: "
              + (context.caller().isEmpty()
                  ? "a client without a certificate"
                  : "the certificate name " + context.caller())
              + " is not among its allowed callers");
    }
    return run(pool.take(), context);
  }

  private ByteString run(CompiledModule.Fresh fresh, CallContext context) {
    fresh.host().bind(context);
    var limit = CpuLimit.start(cpuMax, watchdog);
    try (limit) {
      for (var name : module.entryPoints()) {
        var _ = fresh.instance().export(name).apply();
      }
      // Returning from a deep recursion passes no check.
      if (limit.usedNanos() > cpuMax.toNanos()) {
        throw new ChicoryInterruptedException("ended after the limit");
      }
      return fresh.host().result();
    } catch (ChicoryInterruptedException e) {
      throw new FunctionException("it exceeded its time limit of " + cpuMax.toMillis() + " ms", e);
    } catch (RuntimeException e) {
      if (e instanceof FunctionException
          || (fresh.host().threw(e) && !(e instanceof ChicoryException))) {
        throw e;
      }
      throw new FunctionException("it trapped: " + e.getMessage(), e);
    } catch (StackOverflowError | LinkageError e) {
      throw new FunctionException("it trapped: " + e, e);
    } finally {
      context.chargeCpu(limit.usedNanos());
    }
  }

  /// Has the JVM link and compile the code before the first call.
  void warmUp(Clock clock) {
    long start = clock.monotonicNanos();
    for (int i = 0; i < WARM_UP_CALLS && clock.monotonicNanos() - start < WARM_UP_NANOS; i++) {
      try {
        var _ = run(module.instantiate(), new DryRun());
      } catch (FunctionException _) {
        // Most functions refuse an empty argument.
      }
    }
  }

  void refill(long idleBytesMax) {
    pool.refill(idleBytesMax / module.instanceBytes());
  }

  int idleInstances() {
    return pool.idle();
  }
}
