package dev.cairn.pd.feature.function;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.cairnpb.FunctionDefinition;
import kvproto.cairnpb.FunctionStatus;
import kvproto.cairnpb.LoadedFunction;

/// Tracks which functions each store has loaded, during one leader term. Thread-safe.
final class FunctionRollout {
  private final Map<Long, List<LoadedFunction>> byStore = new ConcurrentHashMap<>();

  /// Records a store's report, and returns `definitions` without the modules that it has.
  List<FunctionDefinition> heartbeat(
      long store, List<LoadedFunction> loaded, List<FunctionDefinition> definitions) {
    byStore.put(store, loaded);
    return definitions.stream()
        .map(definition ->
            find(loaded, definition).isPresent() ? withoutModule(definition) : definition)
        .toList();
  }

  FunctionStatus status(FunctionDefinition definition, List<Long> connectedStores) {
    var status =
        FunctionStatus.newBuilder()
            .setDefinition(withoutModule(definition))
            .setModuleBytes(definition.getModule().size());
    for (long store : connectedStores) {
      var loaded = find(byStore.getOrDefault(store, List.of()), definition);
      if (loaded.isEmpty()) {
        status.addPendingStores(store);
      } else if (loaded.get().getError().isEmpty()) {
        status.addReadyStores(store);
      } else {
        status.putStoreErrors(store, loaded.get().getError());
      }
    }
    return status.build();
  }

  private static Optional<LoadedFunction> find(
      List<LoadedFunction> loaded, FunctionDefinition definition) {
    return loaded.stream()
        .filter(function -> function.getVersion().equals(definition.getVersion()))
        .findAny();
  }

  private static FunctionDefinition withoutModule(FunctionDefinition definition) {
    return definition.toBuilder().clearModule().build();
  }
}
