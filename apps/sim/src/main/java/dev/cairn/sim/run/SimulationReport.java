package dev.cairn.sim.run;

import dev.cairn.sim.fault.FaultKind;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.node.Mutant;
import dev.cairn.sim.trace.Timeline;
import dev.cairn.sim.trace.TraceEvent;
import dev.cairn.sim.workload.WorkloadKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;

/// Formats the result of a run as text or HTML.
public final class SimulationReport {
  private static final int LAST_EVENTS = 30;

  private SimulationReport() {}

  /// A few lines on the configuration and the statistics of the run.
  public static List<String> summary(SimulationResult result) {
    var topology = result.topology();
    var stats = result.stats();
    var lines = new ArrayList<String>();
    lines.add(
        "seed %d: %d stores, %d Regions, %d ms tick, %s"
            .formatted(
                result.settings().seed(),
                topology.stores(),
                topology.regions(),
                topology.tick().toMillis(),
                topology.preVote() ? "pre-vote" : "no pre-vote"));
    lines.add("faults: " + faults(result));
    if (result.settings().mutant() != Mutant.NONE) {
      lines.add("mutant: " + result.settings().mutant().description());
    }
    lines.add(
        String.format(
            Locale.ROOT,
            "%.1f s of virtual time, %,d events; %s, %d elections, %d faults injected",
            stats.virtualNanos() / 1e9,
            stats.events(),
            describeWork(result),
            stats.elections(),
            stats.faults()));
    lines.add("trace hash " + result.hash() + " over " + stats.traced() + " events");
    return lines;
  }

  private static String describeWork(SimulationResult result) {
    var stats = result.stats();
    return switch (result.settings().workload()) {
      case RAW ->
          String.format(
              Locale.ROOT,
              "%,d register operations (%d with unknown outcome)",
              stats.operations(),
              stats.unknown());
      case FUNCTION -> String.format(Locale.ROOT, "%,d increments", stats.transactions());
      case TXN, FEED, LOCK, SERIALIZABLE ->
          String.format(Locale.ROOT, "%,d transactions", stats.transactions());
      case ABORT -> String.format(Locale.ROOT, "%,d aborts", stats.transactions());
      case SAGA ->
          String.format(Locale.ROOT, "%,d sagas and TCC transactions", stats.transactions());
      case BACKUP ->
          String.format(
              Locale.ROOT, "%,d transactions, %d restores", stats.transactions(), stats.restores());
    };
  }

  private static String faults(SimulationResult result) {
    var kinds = result.plan().kinds();
    return kinds.isEmpty()
        ? "none"
        : String.join(", ", kinds.stream().map(FaultKind::label).toList());
  }

  /// The violation, its evidence and the preceding events; empty if the run passed. For a violation
  /// in the history, it reruns the seed to recover the events before the last conflicting
  /// operation.
  public static List<String> failure(SimulationResult result) {
    var lines = new ArrayList<String>();
    result
        .violation()
        .ifPresent(violation -> {
          lines.add("VIOLATED: " + violation.invariant());
          lines.add("  " + violation.description());
          violation.evidence().forEach(line -> lines.add("  " + line));
          var moment = lastCompletion(result, violation.operations());
          lines.add(moment.isPresent() ? "last events before that:" : "last events:");
          var last =
              moment.isPresent() ? eventsBefore(result, moment.getAsLong()) : result.lastEvents();
          last.subList(Math.max(0, last.size() - LAST_EVENTS), last.size()).stream()
              .map(TraceEvent::line)
              .forEach(lines::add);
        });
    return lines;
  }

  private static OptionalLong lastCompletion(SimulationResult result, List<Integer> numbers) {
    var wanted = Set.copyOf(numbers);
    return result.history().stream()
        .filter(operation -> wanted.contains(operation.number()))
        .mapToLong(RegisterOperation::completedAt)
        .filter(at -> at != RegisterOperation.NEVER)
        .max();
  }

  private static List<TraceEvent> eventsBefore(SimulationResult result, long nanos) {
    var last = new ArrayDeque<TraceEvent>();
    Simulation.run(
        result.settings(),
        event -> {
          if (event.nanos() <= nanos) {
            last.addLast(event);
          }
          if (last.size() > LAST_EVENTS) {
            last.removeFirst();
          }
        });
    return List.copyOf(last);
  }

  /// The command that reproduces the run.
  public static String reproduceCommand(SimulationResult result) {
    var settings = result.settings();
    var command = new StringBuilder("cairn sim --seed " + settings.seed());
    settings.crashIn().ifPresent(change -> command.append(" --crash-in ").append(change.label()));
    if (!settings.length().equals(SimulationSettings.of(0).length())) {
      command.append(" --seconds ").append(settings.length().toSeconds());
    }
    settings
        .topology()
        .ifPresent(topology ->
            command
                .append(" --stores ")
                .append(topology.stores())
                .append(" --regions ")
                .append(topology.regions()));
    settings
        .faults()
        .ifPresent(kinds ->
            command
                .append(" --faults ")
                .append(
                    kinds.isEmpty()
                        ? "none"
                        : String.join(
                            ",", kinds.stream().sorted().map(FaultKind::label).toList())));
    if (settings.workload() != WorkloadKind.RAW) {
      command.append(" --workload ").append(settings.workload().label());
    }
    if (settings.mutant() != Mutant.NONE) {
      command.append(" --mistake ").append(settings.mutant().label());
    }
    return command.toString();
  }

  /// The timeline as an HTML page.
  public static String html(SimulationResult result) {
    var numbers = result.violation().map(found -> found.operations()).orElse(List.of());
    var timeline =
        new Timeline(
            result.majorEvents(),
            Timeline.select(result.history(), numbers),
            result.stats().virtualNanos());
    var text = new ArrayList<String>(failure(result));
    text.add("");
    text.add("all events except messages and operations:");
    result.majorEvents().forEach(event -> text.add(event.line()));
    var title =
        result.violation().map(found -> "Violated: " + found.invariant()).orElse("No violation");
    return timeline.render(title, summary(result), text);
  }
}
