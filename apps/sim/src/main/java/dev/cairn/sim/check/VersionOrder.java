package dev.cairn.sim.check;

import dev.cairn.sim.history.ListTransaction;
import dev.cairn.sim.history.ListTransaction.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Infers from one history's reads the order of the appends to each list, and records the writer of
/// each element. It also finds the anomalies that involve no cycle.
final class VersionOrder {
  private final Map<Integer, ListTransaction> transactions = new TreeMap<>();
  private final Map<String, List<Long>> orders = new TreeMap<>();
  private final Map<String, Map<Long, Integer>> writers = new TreeMap<>();

  VersionOrder(List<ListTransaction> history) {
    for (var transaction : history) {
      transactions.put(transaction.number(), transaction);
      for (var step : transaction.steps()) {
        if (step instanceof Step.Append(var key, var value)) {
          writers.computeIfAbsent(key, _ -> new TreeMap<>()).put(value, transaction.number());
        }
      }
    }
  }

  /// Finds an anomaly in one read or between two. Call it first: it builds the orders.
  Optional<Anomaly> findAnomaly() {
    for (var transaction : transactions.values()) {
      if (transaction.status() == ListTransaction.Status.COMMITTED) {
        var own = new InternalConsistency();
        for (var step : transaction.steps()) {
          var found = own.checkStep(transaction, step);
          if (found.isEmpty() && step instanceof Step.Read read) {
            found = checkRead(transaction, read);
          }
          if (found.isPresent()) {
            return found;
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Anomaly> checkRead(ListTransaction reader, Step.Read read) {
    var values = read.values();
    if (values.stream().distinct().count() != values.size()) {
      return anomaly("no append happens twice", reader, read, "the list holds a value twice");
    }
    var known = orders.getOrDefault(read.key(), List.of());
    boolean older = known.size() >= values.size();
    var longer = older ? known : values;
    var shorter = older ? values : known;
    if (!longer.subList(0, shorter.size()).equals(shorter)) {
      return anomaly(
          "reads agree on the order of appends", reader, read, "another read saw " + known);
    }
    orders.put(read.key(), longer);
    for (int index = 0; index < values.size(); index++) {
      var found = checkElement(reader, read, index);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private Optional<Anomaly> checkElement(ListTransaction reader, Step.Read read, int index) {
    long value = read.values().get(index);
    var writer = writer(read.key(), value);
    if (writer == null) {
      return anomaly(
          "every value read was appended", reader, read, "no transaction appended " + value);
    }
    if (writer.status() == ListTransaction.Status.ABORTED) {
      return anomaly(
          "G1a: no aborted reads", reader, read, value + " was appended by aborted " + writer);
    }
    boolean last = index == read.values().size() - 1;
    if (last && writer.number() != reader.number() && finalAppend(writer, read.key()) != value) {
      return anomaly(
          "G1b: no intermediate reads",
          reader,
          read,
          value + " is not the last append of " + writer);
    }
    return Optional.empty();
  }

  private static long finalAppend(ListTransaction writer, String key) {
    long last = 0;
    for (var step : writer.steps()) {
      if (step instanceof Step.Append(var appended, var value) && appended.equals(key)) {
        last = value;
      }
    }
    return last;
  }

  private static Optional<Anomaly> anomaly(
      String invariant, ListTransaction reader, Step.Read read, String reason) {
    return Optional.of(
        new Anomaly(
            invariant,
            "T%d read %s = %s, but %s"
                .formatted(reader.number(), read.key(), read.values(), reason),
            List.of(reader.toString())));
  }

  /// Checks one transaction's reads against its own earlier reads and appends.
  private static final class InternalConsistency {
    private final Map<String, List<Long>> seen = new TreeMap<>();
    private final Map<String, List<Long>> appended = new TreeMap<>();

    Optional<Anomaly> checkStep(ListTransaction self, Step step) {
      switch (step) {
        case Step.Append(var key, var value) -> {
          appended.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
          if (seen.containsKey(key)) {
            seen.get(key).add(value);
          }
        }
        case Step.Read read -> {
          var own = appended.getOrDefault(read.key(), List.of());
          var expected = seen.get(read.key());
          int size = read.values().size();
          boolean showsOwn =
              size >= own.size() && read.values().subList(size - own.size(), size).equals(own);
          if (!showsOwn || (expected != null && !expected.equals(read.values()))) {
            return anomaly(
                "a transaction is internally consistent",
                self,
                read,
                "it had read %s and appended %s".formatted(expected, own));
          }
          seen.put(read.key(), new ArrayList<>(read.values()));
        }
      }
      return Optional.empty();
    }
  }

  /// The transaction that appended the value, or null.
  @Nullable ListTransaction writer(String key, long value) {
    var number = writers.getOrDefault(key, Map.of()).get(value);
    return number == null ? null : transactions.get(number);
  }

  /// The longest observed contents of each list.
  Map<String, List<Long>> orders() {
    return orders;
  }

  /// The values of a list that were certainly appended but that no read observed.
  List<Long> unread(String key) {
    var known = orders.getOrDefault(key, List.of());
    var unread = new ArrayList<Long>();
    writers
        .getOrDefault(key, Map.of())
        .forEach((value, number) -> {
          var writer = transactions.get(number);
          if (writer != null && isCommitted(writer) && !known.contains(value)) {
            unread.add(value);
          }
        });
    return unread;
  }

  /// Whether it certainly committed: it was acknowledged, or a read observed one of its appends.
  private boolean isCommitted(ListTransaction writer) {
    return switch (writer.status()) {
      case COMMITTED -> true;
      case ABORTED -> false;
      case UNKNOWN ->
          writer.steps().stream()
              .anyMatch(step ->
                  step instanceof Step.Append(var key, var value)
                      && orders.getOrDefault(key, List.of()).contains(value));
    };
  }

  /// The keys of all lists with an append.
  List<String> keys() {
    return List.copyOf(writers.keySet());
  }
}
