package dev.cairn.it.tidb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.tidb.random.Exemptions;
import dev.cairn.it.tidb.random.RandomQueries;
import dev.cairn.it.tidb.random.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs the [RandomQueries] on three stores, and writes their report to
/// `testing/it/target/random-queries.txt`. With the default options, the exempt queries must be
/// those in `exempt-queries.txt`; `-Dit.tidb.record-exemptions=true` writes that file.
@Tag("tidb")
final class RandomQueriesIT {
  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  private static final Path REPORT = Path.of("../../testing/it/target/random-queries.txt");
  private static final Path EXEMPT_QUERIES =
      Path.of("../../testing/it/src/test/resources/tidb/exempt-queries.txt");
  private static final boolean IS_RECORDING = Boolean.getBoolean(Exemptions.RECORD_PROPERTY);

  @Test
  void everyQueryGivesTheRowsOrTheErrorOfTheReference(TestReporter reporter) throws IOException {
    if (IS_RECORDING) {
      assertThat(RandomQueries.hasDefaultOptions())
          .as("the exempt queries are recorded with seed 1 and the default options")
          .isTrue();
    }
    try (var tidb = Tidb.on(CLUSTER.cluster());
        var unistore = Tidb.reference(CLUSTER.cluster());
        var cairn = tidb.connect();
        var reference = unistore.connect()) {
      var report = new RandomQueries(cairn, reference).run();
      Files.writeString(REPORT, report + "\n");
      reporter.publishEntry(report.summary());

      assertThat(report.mismatches()).as("%s", report).isZero();
      assertThat(report.errors())
          .as("queries that fail on the reference")
          .isLessThan(RandomQueries.COUNT / 4);
      assertThat(report.pushedDownShare()).as("the share pushed down").isGreaterThan(0.7);
      for (var table : Table.values()) {
        var check = "ADMIN CHECK TABLE " + table.sqlName();
        assertThat(cairn.attempt(check)).as(check).isEqualTo(reference.attempt(check));
      }
      checkExemptions(report.exemptions(), reporter);
    }
  }

  private static void checkExemptions(Exemptions exemptions, TestReporter reporter)
      throws IOException {
    exemptions.assertWithinCaps();
    if (IS_RECORDING) {
      exemptions.record(EXEMPT_QUERIES);
      reporter.publishEntry("exemptions", "recorded in " + EXEMPT_QUERIES + "; review the diff");
    } else if (RandomQueries.hasDefaultOptions()) {
      exemptions.assertListedIn(EXEMPT_QUERIES);
    } else {
      reporter.publishEntry("exemptions", "only capped: the list is for seed 1 and the defaults");
    }
  }
}
