package dev.cairn.sim.check;

import dev.cairn.sim.history.Transaction;
import dev.cairn.sim.history.Transaction.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Infers from one history's reads the order of the appends to each list, and records the writer of
/// each element. It also finds the anomalies that involve no cycle.
final class VersionOrder {
  private final Map<Integer, Transaction> transactions = new TreeMap<>();
  private final Map<String, List<Long>> orders = new TreeMap<>();
  private final Map<String, Map<Long, Integer>> writers = new TreeMap<>();

  VersionOrder(List<Transaction> history) {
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
  Optional<Complaint> complaint() {
    for (var transaction : transactions.values()) {
      if (transaction.ending() == Transaction.Ending.COMMITTED) {
        var own = new OwnSteps();
        for (var step : transaction.steps()) {
          var wrong = own.follow(transaction, step);
          if (wrong.isEmpty() && step instanceof Step.Read read) {
            wrong = look(transaction, read);
          }
          if (wrong.isPresent()) {
            return wrong;
          }
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Complaint> look(Transaction reader, Step.Read read) {
    var values = read.values();
    if (values.stream().distinct().count() != values.size()) {
      return complain("no append happens twice", reader, read, "the list holds a value twice");
    }
    var known = orders.getOrDefault(read.key(), List.of());
    boolean older = known.size() >= values.size();
    var longer = older ? known : values;
    var shorter = older ? values : known;
    if (!longer.subList(0, shorter.size()).equals(shorter)) {
      return complain(
          "reads agree on the order of appends", reader, read, "another read saw " + known);
    }
    orders.put(read.key(), longer);
    for (int place = 0; place < values.size(); place++) {
      var wrong = lookAt(reader, read, place);
      if (wrong.isPresent()) {
        return wrong;
      }
    }
    return Optional.empty();
  }

  private Optional<Complaint> lookAt(Transaction reader, Step.Read read, int place) {
    long value = read.values().get(place);
    var writer = writer(read.key(), value);
    if (writer == null) {
      return complain(
          "every value read was appended", reader, read, "no transaction appended " + value);
    }
    if (writer.ending() == Transaction.Ending.ABORTED) {
      return complain(
          "G1a: no aborted reads", reader, read, value + " was appended by aborted " + writer);
    }
    boolean last = place == read.values().size() - 1;
    if (last && writer.number() != reader.number() && finalAppend(writer, read.key()) != value) {
      return complain(
          "G1b: no intermediate reads",
          reader,
          read,
          value + " is not the last append of " + writer);
    }
    return Optional.empty();
  }

  private static long finalAppend(Transaction writer, String key) {
    long last = 0;
    for (var step : writer.steps()) {
      if (step instanceof Step.Append(var appended, var value) && appended.equals(key)) {
        last = value;
      }
    }
    return last;
  }

  private static Optional<Complaint> complain(
      String law, Transaction reader, Step.Read read, String why) {
    return Optional.of(
        new Complaint(
            law,
            "T%d read %s = %s, but %s".formatted(reader.number(), read.key(), read.values(), why),
            List.of(reader.toString())));
  }

  /// Checks one transaction's reads against its own earlier reads and appends.
  private static final class OwnSteps {
    private final Map<String, List<Long>> seen = new TreeMap<>();
    private final Map<String, List<Long>> appended = new TreeMap<>();

    Optional<Complaint> follow(Transaction self, Step step) {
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
            return complain(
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
  @Nullable Transaction writer(String key, long value) {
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
          if (writer != null && happened(writer) && !known.contains(value)) {
            unread.add(value);
          }
        });
    return unread;
  }

  /// Whether it certainly committed: it was acknowledged, or a read observed one of its appends.
  private boolean happened(Transaction writer) {
    return switch (writer.ending()) {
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
