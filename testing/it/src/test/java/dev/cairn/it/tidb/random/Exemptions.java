package dev.cairn.it.tidb.random;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The queries of one run that passed by an exemption. Their number is capped for every seed, and a
/// file lists those of seed 1. Not thread-safe.
public final class Exemptions {
  /// The system property that makes the run write the list.
  public static final String RECORD_PROPERTY = "it.tidb.record-exemptions";

  /// The caps are for this many queries. They grow with a longer run.
  private static final int QUERIES_PER_CAP = 20_000;

  private static final String HEADER =
      "# The random queries of seed 1 that pass by an exemption: number, verdict and statements.";

  private final Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
  private final List<String> entries = new ArrayList<>();
  private int queries;

  /// Takes the verdict on the next query.
  void add(Query query, Verdict verdict) {
    queries++;
    if (verdict.isExemption()) {
      counts.merge(verdict, 1, Integer::sum);
      var entry = "%d %s SET %s; %s;".formatted(queries, verdict, query.settings(), query.sql());
      entries.add(entry.replace("\n", "\\n").replace("\r", "\\r"));
    }
  }

  private static int cap(Verdict verdict) {
    return switch (verdict) {
      case UNISTORE_DIFFERS -> 400;
      case BOTH_STORES_DIFFER -> 200;
      case ERROR_OF_ANOTHER_ROW -> 100;
      case MODE_NOT_SENT, REFERENCE_BUG -> 20;
      case SAME, MISMATCH -> throw new IllegalArgumentException(verdict + " is no exemption");
    };
  }

  /// Fails if a kind of exemption is more frequent than its cap.
  public void assertWithinCaps() {
    counts.forEach((verdict, count) -> {
      long cap = (long) cap(verdict) * Math.max(queries, QUERIES_PER_CAP) / QUERIES_PER_CAP;
      assertThat((long) count)
          .as("%s in %d queries; show them with -Dit.tidb.explain=%s", verdict, queries, verdict)
          .isLessThanOrEqualTo(cap);
    });
  }

  /// Writes the list.
  public void record(Path list) throws IOException {
    var lines = new ArrayList<>(List.of(HEADER));
    lines.addAll(entries);
    Files.write(list, lines);
  }

  /// Fails unless the list exists and has exactly these queries, with the same verdicts.
  public void assertListedIn(Path list) throws IOException {
    var remedy =
        """
        To record the list, run RandomQueriesIT with seed 1 and -D%s=true. Add \
        -Dit.tidb.explain='(?!SAME).*' to get reduced examples in the report. Commit the list only \
        after checking, for each new entry, that the references are at fault and not Cairn.\
        """
            .formatted(RECORD_PROPERTY);
    if (!Files.exists(list)) {
      throw new AssertionError("the list of exempt queries, " + list + ", is missing. " + remedy);
    }
    var listed = Files.readAllLines(list).stream().filter(line -> !line.startsWith("#")).toList();
    var differences = new ArrayList<String>();
    entries.stream().filter(e -> !listed.contains(e)).forEach(e -> differences.add("new: " + e));
    listed.stream().filter(e -> !entries.contains(e)).forEach(e -> differences.add("stale: " + e));
    if (!differences.isEmpty()) {
      throw new AssertionError(
          "the exempt queries differ from %s:\n%s\n%s"
              .formatted(list, String.join("\n", differences), remedy));
    }
  }
}
