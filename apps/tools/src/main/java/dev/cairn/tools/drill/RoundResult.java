package dev.cairn.tools.drill;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The result of one drill round.
///
/// @param fault describes the injected fault
/// @param leaders the longest time until a Region had a new leader
/// @param writes the longest write outage of any Region
/// @param timestamps the longest timestamp outage
/// @param acknowledged the number of acknowledged writes
/// @param errors the number of requests that failed after all retries
/// @param problems the first few violations
public record RoundResult(
    String fault,
    Duration leaders,
    Duration writes,
    Duration timestamps,
    long acknowledged,
    long errors,
    List<String> problems) {
  public RoundResult {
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
