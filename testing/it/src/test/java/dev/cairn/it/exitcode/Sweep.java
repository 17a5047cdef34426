package dev.cairn.it.exitcode;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.terminal.Exit;
import dev.cairn.it.cluster.Command;
import dev.cairn.tools.check.ParallelRunner;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Runs rows in one situation, and reports all violations together.
final class Sweep {
  private static final Pattern JAVA_DETAILS =
      Pattern.compile("\\n\\s+at |Exception|\\bnull\\b|--debug");

  private final Pattern causes;
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final Map<Row, String> failed = new ConcurrentHashMap<>();

  /// `causes` is a regular expression that the output of each failed command must contain.
  Sweep(String causes) {
    this.causes = Pattern.compile(causes);
  }

  /// Runs the whole table. A command may exit with 0 only if its row's observation holds.
  Sweep observing(ClusterObserver cluster, Function<Row, Command> run) {
    for (var stage : CommandTable.STAGES) {
      runAll(
          stage,
          row -> {
            row.preparation().accept(cluster);
            var result = run.apply(row);
            return result.code() != Exit.OK
                ? checkFailure(row, result)
                : row.observation().test(cluster, result.output())
                    ? ""
                    : "exit 0, but the observation does not hold: " + result.output();
          });
    }
    return this;
  }

  /// Runs these rows at the same time. None may exit with 0.
  Sweep failing(List<Row> rows, Function<Row, Command> run) {
    runAll(rows.stream().map(List::of).toList(), row -> checkFailure(row, run.apply(row)));
    return this;
  }

  private String checkFailure(Row row, Command result) {
    failed.put(row, result.output());
    if (result.code() != Exit.FAILED) {
      return "exit " + result.code() + ": " + result.output();
    }
    if (JAVA_DETAILS.matcher(result.output()).find()) {
      return "its error shows Java's internals: " + result.output();
    }
    return causes.matcher(result.output()).find() ? "" : "unexpected failure: " + result.output();
  }

  /// `check` returns a violation, or an empty string.
  private void runAll(List<List<Row>> sequences, Function<Row, String> check) {
    var tasks =
        sequences.stream()
            .<Runnable>map(rows -> () -> rows.forEach(row -> runOne(row, check)))
            .toList();
    ParallelRunner.run(tasks, tasks.size());
  }

  @SuppressWarnings("CatchingUnchecked") // It is reported with the other violations.
  private void runOne(Row row, Function<Row, String> check) {
    String violation;
    try {
      violation = check.apply(row);
    } catch (RuntimeException | AssertionError e) {
      violation = e.toString();
    }
    if (!violation.isEmpty()) {
      violations.add("\ncairn " + row.line() + ": " + violation.strip());
    }
  }

  /// The rows whose commands did not exit with 0.
  List<Row> failed() {
    return List.copyOf(failed.keySet());
  }

  /// The output of the failed command whose line starts with `prefix`.
  String failure(String prefix) {
    return failed.entrySet().stream()
        .filter(entry -> entry.getKey().line().startsWith(prefix))
        .map(Map.Entry::getValue)
        .findAny()
        .orElseThrow();
  }

  void assertNoViolation() {
    assertThat(violations).isEmpty();
  }
}
