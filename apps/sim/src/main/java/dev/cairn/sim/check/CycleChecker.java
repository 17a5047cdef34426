package dev.cairn.sim.check;

import dev.cairn.sim.check.Dependency.Kind;
import dev.cairn.sim.history.ListTransaction;
import dev.cairn.sim.history.ListTransaction.Status;
import dev.cairn.sim.history.ListTransaction.Step;
import dev.cairn.sim.history.RegisterOperation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks a list-append history against an isolation level, as Elle does (Kingsbury & Alvaro, VLDB
/// 2020). A list reveals the order of its appends, so each read yields dependencies between
/// transactions. A cycle of dependencies is an anomaly.
public final class CycleChecker {
  private final VersionOrder versions;
  private final List<ListTransaction> history;
  private final IsolationModel level;
  private final DependencyGraph graph = new DependencyGraph();

  private CycleChecker(List<ListTransaction> history, IsolationModel level) {
    this.history = history;
    this.level = level;
    this.versions = new VersionOrder(history);
  }

  /// Returns the first anomaly that `level` forbids. A transaction with an unknown outcome counts
  /// as committed if any read observed one of its appends.
  public static Optional<Anomaly> findAnomaly(List<ListTransaction> history, IsolationModel level) {
    return new CycleChecker(history, level).check();
  }

  private Optional<Anomaly> check() {
    var anomaly = versions.findAnomaly();
    if (anomaly.isPresent()) {
      return anomaly;
    }
    versions.keys().forEach(this::addWriteEdges);
    history.forEach(this::addReadEdges);
    if (level == IsolationModel.STRICT_SERIALIZABLE) {
      addRealTimeEdges();
    }
    return graph
        .findCycle(level == IsolationModel.SNAPSHOT_ISOLATION)
        .map(cycle -> new Anomaly(anomalyName(cycle), describe(cycle), evidenceLines(cycle)));
  }

  private void addWriteEdges(String key) {
    var order = versions.orders().getOrDefault(key, List.of());
    for (int index = 1; index < order.size(); index++) {
      add(
          versions.writer(key, order.get(index - 1)),
          versions.writer(key, order.get(index)),
          Kind.WRITE_WRITE,
          "%s: %d precedes %d".formatted(key, order.get(index - 1), order.get(index)));
    }
    if (!order.isEmpty()) {
      for (long unread : versions.unread(key)) {
        add(
            versions.writer(key, order.getLast()),
            versions.writer(key, unread),
            Kind.WRITE_WRITE,
            "%s: no read of %d includes %d".formatted(key, order.getLast(), unread));
      }
    }
  }

  private void addReadEdges(ListTransaction reader) {
    if (reader.status() != Status.COMMITTED) {
      return;
    }
    for (var step : reader.steps()) {
      if (step instanceof Step.Read(var key, var values)) {
        var order = versions.orders().getOrDefault(key, List.of());
        if (!values.isEmpty()) {
          add(
              versions.writer(key, values.getLast()),
              reader,
              Kind.WRITE_READ,
              "%s: the read includes %d".formatted(key, values.getLast()));
        }
        if (values.size() < order.size()) {
          long next = order.get(values.size());
          add(
              reader,
              versions.writer(key, next),
              Kind.READ_WRITE,
              "%s: the read does not include %d".formatted(key, next));
        } else {
          for (long unread : versions.unread(key)) {
            add(
                reader,
                versions.writer(key, unread),
                Kind.READ_WRITE,
                "%s: the read does not include %d".formatted(key, unread));
          }
        }
      }
    }
  }

  private void add(
      @Nullable ListTransaction from, @Nullable ListTransaction to, Kind kind, String reason) {
    if (from != null && to != null && from.number() != to.number()) {
      graph.add(new Dependency(from.number(), to.number(), kind, reason));
    }
  }

  /// Orders each transaction after those that completed before it began. Only the latest of those
  /// get an edge; the rest follow by transitivity.
  private void addRealTimeEdges() {
    var byInvocation =
        history.stream()
            .filter(one -> one.status() != Status.ABORTED)
            .sorted(Comparator.comparingLong(ListTransaction::invokedAt))
            .toList();
    var byCompletion =
        byInvocation.stream()
            .filter(one -> one.completedAt() != RegisterOperation.NEVER)
            .sorted(Comparator.comparingLong(ListTransaction::completedAt))
            .toList();
    var frontier = new ArrayList<ListTransaction>();
    int ended = 0;
    for (var later : byInvocation) {
      while (ended < byCompletion.size()
          && byCompletion.get(ended).completedAt() < later.invokedAt()) {
        var done = byCompletion.get(ended++);
        frontier.removeIf(earlier -> earlier.completedAt() < done.invokedAt());
        frontier.add(done);
      }
      for (var earlier : frontier) {
        add(earlier, later, Kind.REAL_TIME, "the first completed before the second began");
      }
    }
  }

  private static String anomalyName(List<Dependency> cycle) {
    long antiDependencies = cycle.stream().filter(one -> one.kind() == Kind.READ_WRITE).count();
    boolean hasRealTime = cycle.stream().anyMatch(one -> one.kind() == Kind.REAL_TIME);
    boolean hasWriteRead = cycle.stream().anyMatch(one -> one.kind() == Kind.WRITE_READ);
    var name =
        antiDependencies > 1
            ? "G2"
            : antiDependencies == 1 ? "G-single" : hasWriteRead ? "G1c" : "G0";
    return name + (hasRealTime ? "-realtime" : "") + ": transactions have no dependency cycle";
  }

  private static String describe(List<Dependency> cycle) {
    var path = new StringBuilder("cycle: ");
    cycle.forEach(one -> path.append('T').append(one.from()).append(" -> "));
    return path.append('T').append(cycle.getFirst().from()).toString();
  }

  private List<String> evidenceLines(List<Dependency> cycle) {
    Map<Integer, ListTransaction> byNumber = new TreeMap<>();
    history.forEach(one -> byNumber.put(one.number(), one));
    var lines = new ArrayList<String>();
    for (var one : cycle) {
      lines.add(one.toString());
    }
    for (var one : cycle) {
      lines.add(String.valueOf(byNumber.get(one.from())));
    }
    return lines;
  }
}
