package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Checks a grow-only set: it holds every acknowledged element once, and only attempted ones.
public final class SetChecker {
  private SetChecker() {}

  /// Checks the final read of the set.
  ///
  /// @param attempted every element that may have been added, including the acknowledged ones
  public static Optional<Anomaly> findAnomaly(
      Set<String> acknowledged, Set<String> attempted, List<String> read) {
    var present = new TreeSet<String>();
    var lines = new ArrayList<String>();
    for (String element : read) {
      if (!present.add(element)) {
        lines.add("duplicate: " + element);
      }
      if (!attempted.contains(element)) {
        lines.add("never added: " + element);
      }
    }
    for (String element : new TreeSet<>(acknowledged)) {
      if (!present.contains(element)) {
        lines.add("lost: " + element);
      }
    }
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Anomaly(
                "a set holds exactly the added elements",
                "%d of %d elements are wrong".formatted(lines.size(), attempted.size()),
                lines));
  }
}
