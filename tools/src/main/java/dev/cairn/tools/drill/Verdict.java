package dev.cairn.tools.drill;

import static dev.cairn.tools.drill.Figures.seconds;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.cairn.tools.io.Table;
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
public record Verdict(Kind kind, Duration within, List<Figures> rounds) {
  public Verdict {
    rounds = List.copyOf(rounds);
  }

  public boolean isGood() {
    return rounds.stream().allMatch(round -> complaint(round) == null);
  }

  private @Nullable String complaint(Figures round) {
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
    var table = new Table("ROUND", "LEADERS", "WRITES", "TIMESTAMPS", "ERRORS", "WRITTEN", "WHAT");
    for (int i = 0; i < rounds.size(); i++) {
      var round = rounds.get(i);
      table.row(
          i + 1,
          seconds(round.leaders()) + " s",
          seconds(round.writes()) + " s",
          seconds(round.timestamps()) + " s",
          round.errors(),
          round.acknowledged(),
          round.struck());
    }
    if (rounds.size() > 1) {
      table.row(
          "median",
          seconds(median(Figures::leaders)) + " s",
          seconds(median(Figures::writes)) + " s",
          seconds(median(Figures::timestamps)) + " s",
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
      var complaint = complaint(rounds.get(i));
      if (complaint != null) {
        lines.add("Round %d: %s".formatted(i + 1, complaint));
      }
    }
    lines.add(
        isGood()
            ? "Passed: all %,d acknowledged writes survived, and no client saw an error."
                .formatted(rounds.stream().mapToLong(Figures::acknowledged).sum())
            : "FAILED.");
    return lines;
  }

  public ObjectNode json() {
    var out = JsonNodeFactory.instance.objectNode();
    out.put("drill", kind.label()).put("good", isGood());
    var list = out.putArray("rounds");
    for (var round : rounds) {
      var node = list.addObject();
      node.put("struck", round.struck());
      node.put("leaders_s", round.leaders().toMillis() / 1000.0);
      node.put("writes_s", round.writes().toMillis() / 1000.0);
      node.put("timestamps_s", round.timestamps().toMillis() / 1000.0);
      node.put("acknowledged", round.acknowledged()).put("errors", round.errors());
      var problems = node.putArray("problems");
      round.problems().forEach(problems::add);
    }
    out.putObject("median")
        .put("leaders_s", median(Figures::leaders).toMillis() / 1000.0)
        .put("writes_s", median(Figures::writes).toMillis() / 1000.0)
        .put("timestamps_s", median(Figures::timestamps).toMillis() / 1000.0);
    return out;
  }

  private Duration median(Function<Figures, Duration> figure) {
    var sorted = rounds.stream().map(figure).sorted().toList();
    int half = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(half)
        : sorted.get(half - 1).plus(sorted.get(half)).dividedBy(2);
  }
}
