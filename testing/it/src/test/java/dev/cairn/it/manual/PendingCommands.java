package dev.cairn.it.manual;

import dev.cairn.it.cluster.Command;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The commands that have not run yet, and the failures of those that have.
final class PendingCommands {
  private final Map<String, String> places;
  private final List<String> failures = new ArrayList<>();

  /// `places` says for each command where it is shown.
  PendingCommands(Map<String, String> places) {
    this.places = new LinkedHashMap<>(places);
  }

  /// Runs the commands whose start matches the pattern. Each must exit with 0.
  @SuppressWarnings("CatchingUnchecked") // One run reports all commands that fail.
  void run(String pattern, Function<String, Command> runner) {
    for (var command : List.copyOf(places.keySet())) {
      if (UnrunCommands.matches(pattern, command)) {
        var place = places.remove(command);
        try {
          runner.apply(command).assertSuccess();
        } catch (RuntimeException | AssertionError failure) {
          failures.add("cairn %s (%s): %s".formatted(command, place, failure));
        }
      }
    }
  }

  /// The commands that have failed or not run.
  List<String> problems() {
    var problems = new ArrayList<>(failures);
    places.keySet().forEach(command -> problems.add("cairn " + command + " has not run"));
    return problems;
  }
}
