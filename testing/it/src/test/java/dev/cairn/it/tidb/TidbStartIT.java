package dev.cairn.it.tidb;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.it.cluster.ClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// TiDB bootstraps on three stores, restarts, and then runs without recurring warnings.
@Tag("tidb")
final class TidbStartIT {
  /// Long enough for two rounds of TiDB's background jobs that run every minute.
  private static final Duration OBSERVATION =
      Duration.ofSeconds(Long.getLong("it.tidb.idle-seconds", 130));

  /// Captures the source line that logged a warning or an error.
  private static final Pattern WARNING =
      Pattern.compile("^\\[[^]]*] \\[(?:WARN|ERROR|FATAL)] \\[([^]]*)].*");

  /// Logged for a timestamp that takes over 30 ms, as some do on a busy machine.
  private static final String SLOW_TIMESTAMP = "get timestamp too slow";

  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  @Test
  void bootstrapsAndRestartsWithoutRecurringWarnings() {
    try (var tidb = Tidb.on(CLUSTER.cluster());
        var session = tidb.connect()) {
      int started = tidb.log().size();
      session.recreate("shop");
      session.run("CREATE TABLE item (id INT PRIMARY KEY, price DECIMAL(6,2), KEY (price))");
      session.run("INSERT INTO item VALUES (1, 1.50), (2, 2.25), (3, NULL)");
      session.run("ANALYZE TABLE item");
      assertStaysQuiet(tidb, started);
    }
    try (var tidb = Tidb.on(CLUSTER.cluster());
        var session = tidb.connect()) {
      int started = tidb.log().size();
      assertThat(session.run("SELECT COUNT(*), SUM(price) FROM shop.item WHERE price > 1"))
          .containsExactly("2|3.75");
      assertThat(session.run("SELECT COUNT(*) FROM information_schema.tikv_store_status"))
          .containsExactly("3");
      session.run("TRUNCATE TABLE shop.item");
      session.run("DROP DATABASE shop");
      assertStaysQuiet(tidb, started);
    }
  }

  /// Fails as soon as one source line has logged two warnings since TiDB began to serve.
  private static void assertStaysQuiet(Tidb tidb, int firstLine) {
    assertThat(tidb.log()).as("the log's format").anyMatch(line -> line.contains("] [INFO] ["));
    long start = System.nanoTime();
    await()
        .atMost(OBSERVATION.multipliedBy(3))
        .pollInterval(Duration.ofSeconds(2))
        .until(() ->
            !recurring(tidb, firstLine).isEmpty()
                || System.nanoTime() - start > OBSERVATION.toNanos());
    assertThat(recurring(tidb, firstLine)).as("recurring warnings").isEmpty();
  }

  private static List<List<String>> recurring(Tidb tidb, int firstLine) {
    return tidb.log().stream()
        .skip(firstLine)
        .filter(WARNING.asMatchPredicate())
        .filter(line -> !line.contains(SLOW_TIMESTAMP))
        .collect(groupingBy(line -> WARNING.matcher(line).replaceFirst("$1")))
        .values()
        .stream()
        .filter(lines -> lines.size() > 1)
        .toList();
  }
}
