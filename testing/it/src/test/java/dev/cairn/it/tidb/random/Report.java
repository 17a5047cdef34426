package dev.cairn.it.tidb.random;

import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The counts of a run of random queries, with examples of the differences by function.
/// Thread-safe.
public final class Report {
  private static final int EXAMPLES_PER_FUNCTION = 2;

  private final Map<Verdict, Integer> verdicts = new EnumMap<>(Verdict.class);
  private final Map<String, Integer> differences = new TreeMap<>();
  private final Map<String, String> examples = new TreeMap<>();
  private final Exemptions exemptions = new Exemptions();
  private int errors;
  private int explained;
  private int pushedDown;

  synchronized void count(Comparison comparison, Verdict verdict) {
    verdicts.merge(verdict, 1, Integer::sum);
    exemptions.add(comparison.query(), verdict);
    errors += comparison.references().unistore().failed() ? 1 : 0;
  }

  synchronized void countPlan(boolean isPushedDown) {
    explained++;
    pushedDown += isPushedDown ? 1 : 0;
  }

  synchronized void addDifference(Comparison reduced, Supplier<String> example) {
    var heading = reduced.verdict() + " " + reduced.query().term().label();
    if (differences.merge(heading, 1, Integer::sum) <= EXAMPLES_PER_FUNCTION) {
      examples.merge(heading, example.get(), String::concat);
    }
  }

  /// The number of queries whose outcome on Cairn is none that the references allow.
  public synchronized int mismatches() {
    return verdicts.getOrDefault(Verdict.MISMATCH, 0);
  }

  /// The queries that passed by an exemption, for use after the run.
  public Exemptions exemptions() {
    return exemptions;
  }

  /// The number of queries that fail on the reference.
  public synchronized int errors() {
    return errors;
  }

  /// The share of the sampled plans in which the store evaluates the expression.
  public synchronized double pushedDownShare() {
    return (double) pushedDown / explained;
  }

  /// The counts, on one line.
  public synchronized String summary() {
    return "%s; %d errors on the reference; %d of %d sampled plans pushed down"
        .formatted(verdicts, errors, pushedDown, explained);
  }

  @Override
  public synchronized String toString() {
    var text = new StringBuilder();
    differences.forEach((heading, count) ->
        text.append("## %s (%d)\n%s".formatted(heading, count, examples.get(heading))));
    return text.append(summary()).toString();
  }
}
