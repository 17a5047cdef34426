package dev.cairn.gateway.storage;

import dev.cairn.gateway.mapping.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The rejected data points of one export. It passes from thread to thread with its message.
public final class Rejections {
  private static final int EXAMPLES_PER_REASON_MAX = 3;

  private final List<Problem> examples = new ArrayList<>();
  private long count;

  /// Counts one point.
  public void add(Problem problem) {
    count++;
    if (!examples.contains(problem)
        && examples.stream().filter(each -> each.reason() == problem.reason()).count()
            < EXAMPLES_PER_REASON_MAX) {
      examples.add(problem);
    }
  }

  public long count() {
    return count;
  }

  /// The first few problems of each reason.
  public String message() {
    return examples.stream().map(Problem::detail).collect(Collectors.joining(". "));
  }

  /// Counts the export once for each reason.
  public void report(String source, Tally tally) {
    examples.stream()
        .collect(Collectors.toMap(Problem::reason, Problem::detail, (first, _) -> first))
        .forEach((reason, detail) -> tally.skip(source, reason, detail));
  }
}
