package dev.cairn.sim.workload;

import dev.cairn.sim.check.Anomaly;
import dev.cairn.sim.check.CounterChecker;
import dev.cairn.sim.check.CounterChecker.CounterOperation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The history of counters that grow by one, where each increment learns the value that it made.
final class FunctionCounters {
  private final Map<String, List<CounterOperation>> operations = new TreeMap<>();
  private final Set<String> results = new HashSet<>();
  private final List<String> duplicates = new ArrayList<>();

  void recordIncrement(String key, long invokedAt, long completedAt, long result) {
    operations(key).add(new CounterOperation.Add(invokedAt, completedAt, 1));
    operations(key).add(new CounterOperation.Read(invokedAt, completedAt, result));
    if (!results.add(key + " = " + result)) {
      duplicates.add(key + " = " + result);
    }
  }

  void recordUnknown(String key, long invokedAt) {
    operations(key).add(new CounterOperation.Add(invokedAt, Long.MAX_VALUE, 1));
  }

  int increments() {
    return results.size();
  }

  Optional<Anomaly> findAnomaly() {
    return duplicates.isEmpty()
        ? operations.values().stream()
            .flatMap(history -> CounterChecker.findAnomaly(history).stream())
            .findFirst()
        : Optional.of(
            new Anomaly(
                "a counter counts every addition once",
                "two increments made " + duplicates.getFirst(),
                List.of()));
  }

  private List<CounterOperation> operations(String key) {
    return operations.computeIfAbsent(key, _ -> new ArrayList<>());
  }
}
