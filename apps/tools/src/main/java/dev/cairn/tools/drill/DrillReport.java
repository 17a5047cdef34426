package dev.cairn.tools.drill;

import static dev.cairn.tools.drill.RoundResult.seconds;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.tools.io.TextTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The result of a drill. It passes if no data was lost or wrong, no client saw an error, and no
/// outage exceeded the limit.
///
/// @param within the longest allowed outage
/// @param rounds at least one
public record DrillReport(DrillKind kind, Duration within, List<RoundResult> rounds) {
  public DrillReport {
    rounds = List.copyOf(rounds);
  }

  public boolean passed() {
    return rounds.stream().allMatch(round -> failureReason(round) == null);
  }

  private @Nullable String failureReason(RoundResult round) {
    if (!round.problems().isEmpty()) {
      return String.join("\n    ", round.problems());
    }
    if (round.errors() > 0) {
      return "clients saw %d errors".formatted(round.errors());
    }
    for (var time : List.of(round.leaders(), round.writes(), round.timestamps())) {
      if (time.compareTo(within) > 0) {
        return "recovery took %s s; the limit is %s s (--within)"
            .formatted(seconds(time), seconds(within));
      }
    }
    return null;
  }

  public List<String> lines() {
    var lines = new ArrayList<String>();
    var table =
        new TextTable("ROUND", "LEADERS", "WRITES", "TIMESTAMPS", "ERRORS", "WRITTEN", "WHAT");
    for (int i = 0; i < rounds.size(); i++) {
      var round = rounds.get(i);
      table.row(
          i + 1,
          seconds(round.leaders()) + " s",
          seconds(round.writes()) + " s",
          seconds(round.timestamps()) + " s",
          round.errors(),
          round.acknowledged(),
          round.fault());
    }
    if (rounds.size() > 1) {
      table.row(
          "median",
          seconds(median(RoundResult::leaders)) + " s",
          seconds(median(RoundResult::writes)) + " s",
          seconds(median(RoundResult::timestamps)) + " s",
          "",
          "",
          "");
    }
    lines.addAll(table.lines());
    lines.add("");
    lines.add("LEADERS     longest time until a Region that lost its leader had a new one");
    lines.add("WRITES      longest write outage of any Region");
    lines.add("TIMESTAMPS  longest timestamp outage");
    lines.add("");
    for (int i = 0; i < rounds.size(); i++) {
      var reason = failureReason(rounds.get(i));
      if (reason != null) {
        lines.add("Round %d: %s".formatted(i + 1, reason));
      }
    }
    lines.add(
        passed()
            ? "Passed: all %,d acknowledged writes survived, and no client saw an error."
                .formatted(rounds.stream().mapToLong(RoundResult::acknowledged).sum())
            : "FAILED.");
    return lines;
  }

  public ObjectNode json() {
    var out = JsonNodeFactory.instance.objectNode();
    out.put("drill", kind.label()).put("good", passed());
    var list = out.putArray("rounds");
    for (var round : rounds) {
      var node = list.addObject();
      node.put("struck", round.fault());
      node.put("leaders_s", round.leaders().toMillis() / 1000.0);
      node.put("writes_s", round.writes().toMillis() / 1000.0);
      node.put("timestamps_s", round.timestamps().toMillis() / 1000.0);
      node.put("acknowledged", round.acknowledged()).put("errors", round.errors());
      var problems = node.putArray("problems");
      round.problems().forEach(problems::add);
    }
    out.putObject("median")
        .put("leaders_s", median(RoundResult::leaders).toMillis() / 1000.0)
        .put("writes_s", median(RoundResult::writes).toMillis() / 1000.0)
        .put("timestamps_s", median(RoundResult::timestamps).toMillis() / 1000.0);
    return out;
  }

  private Duration median(Function<RoundResult, Duration> metric) {
    var sorted = rounds.stream().map(metric).sorted().toList();
    int half = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(half)
        : sorted.get(half - 1).plus(sorted.get(half)).dividedBy(2);
  }
}
