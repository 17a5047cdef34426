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

  private final Loop watchdog;
  private final Clock clock;
  private final long idleBytesMax;
  private volatile Map<String, Loaded> byName = Map.of();
  private volatile boolean isKnown;

  /// @param function fails every call if `status` has an error
  public record Loaded(LoadedFunction status, StoreFunction function) {}

  /// @param watchdog enforces time limits; nothing slow may run on it
  /// @param idleBytesMax for the pooled instances of all functions
  public DeployedFunctions(Loop watchdog, Clock clock, long idleBytesMax) {
    this.watchdog = watchdog;
    this.clock = clock;
    this.idleBytesMax = idleBytesMax;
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
      updated.put(
          definition.getName(),
          old != null && old.status.getVersion().equals(definition.getVersion())
              ? old
              : load(definition, idleBytesMax / definitions.size()));
    }
    byName = Map.copyOf(updated);
    isKnown = true;
    return !updated.equals(before);
  }

  private Loaded load(FunctionDefinition definition, long idleBytes) {
    var status = LoadedFunction.newBuilder().setVersion(definition.getVersion());
    try {
      var function = new WasmFunction(definition, watchdog);
      function.warmUp(clock);
      function.refill(idleBytes);
      log.atInfo()
          .addKeyValue("function", definition.getName())
          .addKeyValue("version", definition.getVersion())
          .log("function loaded");
      return new Loaded(status.build(), function);
    } catch (FunctionException invalid) {
      log.atWarn()
          .addKeyValue("function", definition.getName())
          .addKeyValue("reason", invalid.getMessage())
          .log("cannot compile a function; its calls fail until a valid module is deployed");
      return new Loaded(
          status.setError(String.valueOf(invalid.getMessage())).build(),
          _ -> {
            throw invalid;
          });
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
