package dev.cairn.tools.drill;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// What one round of a drill came to.
///
/// @param struck what was done, and to whom
/// @param leaders until every Region that lost its leader had another
/// @param writes how long the writes to one Region stood still, at most
/// @param timestamps how long PD gave out none, at most
/// @param acknowledged how many writes were acknowledged
/// @param errors how many calls failed for users in spite of all repeating
/// @param problems what was wrong, the first few
public record Figures(
    String struck,
    Duration leaders,
    Duration writes,
    Duration timestamps,
    long acknowledged,
    long errors,
    List<String> problems) {
  public Figures {
    problems = List.copyOf(problems);
  }

  /// "leaders 3.62 s, writes 4.10 s, timestamps 0.02 s, 0 errors".
  @Override
  public String toString() {
    return "leaders %s s, writes %s s, timestamps %s s, %d errors"
        .formatted(seconds(leaders), seconds(writes), seconds(timestamps), errors);
  }

  static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.2f", time.toMillis() / 1000.0);
  }
}
