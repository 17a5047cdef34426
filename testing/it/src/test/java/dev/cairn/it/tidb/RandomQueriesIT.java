package dev.cairn.it.tidb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.it.cluster.ClusterExtension;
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
/// `target/random-queries.txt`.
@Tag("tidb")
final class RandomQueriesIT {
  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  @Test
  void everyQueryGivesTheRowsOrTheErrorOfTheReference(TestReporter reporter) throws IOException {
    try (var tidb = Tidb.on(CLUSTER.cluster());
        var unistore = Tidb.reference(CLUSTER.cluster());
        var cairn = tidb.connect();
        var reference = unistore.connect()) {
      var report = new RandomQueries(cairn, reference).run();
      Files.writeString(Path.of("target", "random-queries.txt"), report + "\n");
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
    }
  }
}
