package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Checks a grow-only set: it holds every acknowledged element once, and only attempted ones.
public final class SetCheck {
  private SetCheck() {}

  /// Checks the final read of the set.
  ///
  /// @param attempted every element that may have been added, including the acknowledged ones
  public static Optional<Complaint> complain(
      Set<String> acknowledged, Set<String> attempted, List<String> read) {
    var there = new TreeSet<String>();
    var lines = new ArrayList<String>();
    for (String element : read) {
      if (!there.add(element)) {
        lines.add("duplicate: " + element);
      }
      if (!attempted.contains(element)) {
        lines.add("never added: " + element);
      }
    }
    for (String element : new TreeSet<>(acknowledged)) {
      if (!there.contains(element)) {
        lines.add("lost: " + element);
      }
    }
    return lines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Complaint(
                "a set holds exactly the added elements",
                "%d of %d elements are wrong".formatted(lines.size(), attempted.size()),
                lines));
  }
}
