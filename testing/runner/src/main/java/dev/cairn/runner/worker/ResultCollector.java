package dev.cairn.runner.worker;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Turns JUnit's events for one class into a [ClassResult]. Thread-safe.
final class ResultCollector implements TestExecutionListener {
  private final List<String> failures = new ArrayList<>();
  private final List<String> skips = new ArrayList<>();
  private final List<String> reportEntries = new ArrayList<>();
  private int passed;

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    skips.add(name(test) + ": " + reason);
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    var cause = result.getThrowable();
    switch (result.getStatus()) {
      case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
      case ABORTED -> skips.add(name(test) + ": " + cause.map(Throwable::getMessage).orElse(""));
      case FAILED ->
          failures.add(name(test) + "\n" + cause.map(ResultCollector::stackTrace).orElse(""));
    }
  }

  @Override
  public synchronized void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
    entry
        .getKeyValuePairs()
        .forEach((key, value) -> reportEntries.add(name(test) + ": " + key + ": " + value));
  }

  synchronized ClassResult result(Duration cpu) {
    return new ClassResult(
        passed, List.copyOf(failures), List.copyOf(skips), List.copyOf(reportEntries), cpu);
  }

  /// The display name of one case of a parameterized test lacks its method.
  private static String name(TestIdentifier test) {
    return test.getSource().orElse(null) instanceof MethodSource method
            && !test.getDisplayName().startsWith(method.getMethodName())
        ? method.getMethodName() + " " + test.getDisplayName()
        : test.getDisplayName();
  }

  static String stackTrace(Throwable failure) {
    var text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString()
        .replaceAll("(?m)^\\s+at org\\.junit\\.(platform|jupiter\\.engine).*\n", "");
  }
}
