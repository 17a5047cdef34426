package dev.cairn.runner;

import dev.cairn.runner.Step.Phase;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Prints each step as it ends, and the summary of the run. Thread-safe.
final class Report {
  private static final int SLOWEST_CLASSES = 20;
  private static final int CAUSE_LINES = 4;
  private static final String ROW = "%-64s %8s %8s%n";

  private final PrintStream out;
  private final List<Step> steps = new ArrayList<>();

  Report(PrintStream out) {
    this.out = out;
  }

  /// Records a step. `output` is what it printed, and is shown only if it failed.
  synchronized void add(Step step, String output) {
    steps.add(step);
    var result = step.result();
    var status = result.failures().isEmpty() ? "ok" : "FAILED";
    out.printf(
        "%-6s %7s, CPU %7s  %s%n",
        status, format(step.elapsed()), format(result.cpu()), step.name());
    result.reportEntries().forEach(entry -> out.println("    " + entry));
    result.skips().forEach(skip -> out.println("    skipped " + skip));
    result.failures().forEach(failure -> out.print(failure.indent(4)));
    if (!result.failures().isEmpty() && !output.isBlank()) {
      out.print("    The end of its output:\n" + output.indent(6));
    }
  }

  synchronized int passed() {
    return steps.stream().mapToInt(step -> step.result().passed()).sum();
  }

  /// One line for each failure.
  synchronized List<String> failures() {
    return steps.stream()
        .flatMap(step ->
            step.result().failures().stream()
                .map(failure -> step.name() + " " + failure.lines().findFirst().orElse("")))
        .toList();
  }

  /// One line for each test that was skipped.
  synchronized List<String> skips() {
    return steps.stream()
        .flatMap(step -> step.result().skips().stream().map(skip -> step.name() + " " + skip))
        .toList();
  }

  /// A table of all test classes, slowest first.
  synchronized String classTable() {
    return classTable(steps.size());
  }

  private String classTable(int rows) {
    var table = new StringBuilder(ROW.formatted("Slowest classes", "elapsed", "CPU"));
    steps.stream()
        .filter(step -> step.phase() == Phase.UNIT || step.phase() == Phase.INTEGRATION)
        .sorted(Comparator.comparing(Step::elapsed).reversed())
        .limit(rows)
        .forEach(step -> table.append(row(step.name(), List.of(step))));
    return table.toString();
  }

  /// Prints the tables, a warning if the run took too long, and the counts.
  synchronized void summarize(Tier tier) {
    out.println();
    out.print(classTable(SLOWEST_CLASSES));
    out.println();
    out.printf(ROW, "Phases (all after the first overlap)", "elapsed", "CPU");
    for (var phase : Phase.values()) {
      var own = steps.stream().filter(step -> step.phase() == phase).toList();
      if (!own.isEmpty()) {
        out.print(row(phase.label, own));
      }
    }
    out.println(row("total", steps));
    var elapsed = span(steps);
    tier.budget()
        .filter(budget -> elapsed.compareTo(budget) > 0)
        .ifPresent(budget ->
            out.printf(
                "warning: the run took %s, which is over this tier's budget of %d minutes%n",
                format(elapsed), budget.toMinutes()));
    for (var step : steps) {
      for (var failure : step.result().failures()) {
        out.println("FAILED " + step.name() + " " + failure.lines().findFirst().orElse(""));
        causes(failure).forEach(line -> out.printf("    %.300s%n", line));
      }
    }
    out.printf("%d passed, %d failed, %d skipped%n", passed(), failures().size(), skips().size());
  }

  /// The start of a failure, its causes and its first place in a test, for readers who see only the
  /// end of the output.
  private static Stream<String> causes(String failure) {
    var lines = failure.lines().skip(1).map(String::strip).toList();
    return Stream.of(
            lines.stream().limit(CAUSE_LINES),
            lines.stream().filter(line -> line.startsWith("Caused by")).limit(CAUSE_LINES),
            lines.stream().filter(line -> line.matches("at .*(IT|Test)\\.java:.*")).limit(1))
        .flatMap(part -> part)
        .distinct();
  }

  private static String row(String name, List<Step> steps) {
    var cpu = steps.stream().map(step -> step.result().cpu()).reduce(Duration.ZERO, Duration::plus);
    return ROW.formatted("  " + name, format(span(steps)), format(cpu));
  }

  private static Duration span(List<Step> steps) {
    return Duration.between(
        steps.stream().map(Step::start).min(Instant::compareTo).orElseThrow(),
        steps.stream().map(Step::end).max(Instant::compareTo).orElseThrow());
  }

  private static String format(Duration time) {
    return "%d:%02d.%d"
        .formatted(time.toMinutes(), time.toSecondsPart(), time.toMillisPart() / 100);
  }
}
