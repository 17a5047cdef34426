package dev.cairn.functions.wasm;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import dev.cairn.functions.FunctionException;
import dev.cairn.functions.StoreFunction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import kvproto.cairnpb.FunctionDefinition;
import kvproto.cairnpb.LoadedFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The user functions that a store has loaded. Any thread may read; one platform thread updates and
/// refills.
public final class DeployedFunctions {
  private static final Logger log = LoggerFactory.getLogger(DeployedFunctions.class);

  /// Chicory keeps an object for each instruction.
  private static final int HEAP_BYTES_PER_MODULE_BYTE = 40;

  private static final int MODULE_HEAP_SHARES = 4;
  private static final int IDLE_HEAP_SHARES = 32;

  private final Loop watchdog;
  private final Clock clock;
  private final long idleBytesMax;
  private final long moduleBytesMax;
  private volatile Map<String, Loaded> byName = Map.of();
  private volatile boolean isKnown;

  /// @param function fails every call if `status` has an error
  public record Loaded(LoadedFunction status, StoreFunction function, long moduleBytes) {}

  /// @param watchdog enforces time limits; nothing slow may run on it
  public DeployedFunctions(Loop watchdog, Clock clock, long heapBytes) {
    this.watchdog = watchdog;
    this.clock = clock;
    this.idleBytesMax = heapBytes / IDLE_HEAP_SHARES;
    this.moduleBytesMax = heapBytes / MODULE_HEAP_SHARES / HEAP_BYTES_PER_MODULE_BYTE;
  }

  /// Whether there has been an [#update].
  public boolean isKnown() {
    return isKnown;
  }

  public Map<String, Loaded> byName() {
    return byName;
  }

  /// Replaces all functions. Only new versions need their modules, and the old ones serve until
  /// those are compiled. Returns whether anything has changed.
  public boolean update(List<FunctionDefinition> definitions) {
    var before = byName;
    var updated = new HashMap<String, Loaded>();
    for (var definition : definitions) {
      var old = before.get(definition.getName());
      if (old != null && old.status.getVersion().equals(definition.getVersion())) {
        updated.put(definition.getName(), old);
      }
    }
    for (var definition : definitions) {
      long used = updated.values().stream().mapToLong(Loaded::moduleBytes).sum();
      updated.computeIfAbsent(
          definition.getName(), _ -> load(definition, used, idleBytesMax / definitions.size()));
    }
    byName = Map.copyOf(updated);
    isKnown = true;
    return !updated.equals(before);
  }

  private Loaded load(FunctionDefinition definition, long otherModuleBytes, long idleBytes) {
    var status = LoadedFunction.newBuilder().setVersion(definition.getVersion());
    try {
      int bytes = definition.getModule().size();
      if (otherModuleBytes + bytes > moduleBytesMax) {
        throw new FunctionException(
            "this store's heap has room for %d KiB of modules; raise its memory-usage-limit, or delete this and other functions and deploy it again"
                .formatted(moduleBytesMax >> 10));
      }
      var function = new WasmFunction(definition, watchdog);
      function.warmUp(clock);
      function.refill(idleBytes);
      log.atInfo()
          .addKeyValue("function", definition.getName())
          .addKeyValue("version", definition.getVersion())
          .log("function loaded");
      return new Loaded(status.build(), function, bytes);
    } catch (FunctionException invalid) {
      log.atWarn()
          .addKeyValue("function", definition.getName())
          .addKeyValue("reason", invalid.getMessage())
          .log("cannot compile a function; its calls fail until a valid module is deployed");
      return new Loaded(
          status.setError(String.valueOf(invalid.getMessage())).build(),
          _ -> {
            throw invalid;
          },
          0);
    }
  }

  /// Creates instances for the calls that are expected next. Call it at a fixed interval.
  public void refill() {
    for (var loaded : byName.values()) {
      if (loaded.function instanceof WasmFunction function) {
        function.refill(idleBytesMax / byName.size());
      }
    }
  }

  /// Reports how many instances of each function are ready.
  public void forEachPool(ObjIntConsumer<String> idleInstances) {
    byName.forEach((name, loaded) -> {
      if (loaded.function instanceof WasmFunction function) {
        idleInstances.accept(name, function.idleInstances());
      }
    });
  }
}
