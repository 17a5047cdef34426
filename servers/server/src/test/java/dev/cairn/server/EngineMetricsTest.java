package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EngineMetricsTest {
  @ParameterizedTest
  @CsvSource({"1, 3", "4096, 1"})
  void scrapesOfALargeEngineDoNotEachVisitItsFiles(
      long sstMib, long expectedVisits, @TempDir Path directory) {
    var visits = new AtomicLong();
    var written = new AtomicLong();
    try (var engine =
        new ForwardingEngine(RocksEngine.open(directory, RocksOptions.withoutWal())) {
          @Override
          public SortedMap<String, Long> basicStatistics() {
            return new TreeMap<>(Map.of("sst_bytes", sstMib << 20, "keys_written", written.get()));
          }

          @Override
          public SortedMap<String, Long> statistics() {
            visits.incrementAndGet();
            return basicStatistics();
          }
        }) {
      var registry = new PrometheusRegistry();
      new EngineMetrics(engine, () -> false).register(registry);
      while (written.incrementAndGet() <= 3) {
        var gauge = (GaugeSnapshot) registry.scrape("cairn_engine_statistics"::equals).get(0);
        assertThat(gauge.getDataPoints())
            .anyMatch(point -> point.getValue() == written.doubleValue());
      }
    }
    assertThat(visits).hasValue(expectedVisits);
  }
}
