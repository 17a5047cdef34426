package dev.cairn.runner.worker;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/// The result of a [TestJob].
///
/// @param failures each failed test or container, with its stack trace
/// @param skips each disabled or aborted test or container, with the reason
/// @param reportEntries what the tests published through JUnit's `TestReporter`
/// @param cpu the processor time of the JVM and of the processes that it started
public record ClassResult(
    int passed, List<String> failures, List<String> skips, List<String> reportEntries, Duration cpu)
    implements Serializable {
  /// The result of a class that failed outside its tests.
  public static ClassResult failure(String text) {
    return new ClassResult(0, List.of(text), List.of(), List.of(), Duration.ZERO);
  }

  /// Whether the job selected no test of the class.
  public boolean isEmpty() {
    return passed == 0 && failures.isEmpty() && skips.isEmpty();
  }
}
