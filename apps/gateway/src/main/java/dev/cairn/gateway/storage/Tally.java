package dev.cairn.gateway.storage;

import com.google.common.base.Ascii;
import dev.cairn.base.bytes.Printable;
import dev.cairn.gateway.mapping.Problem.Reason;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Counts what is stored and what is skipped, and logs the latter at a limited rate. Thread-safe.
public final class Tally {
  private static final Logger log = LoggerFactory.getLogger(Tally.class);
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
  private static final int DETAIL_LENGTH_MAX = 500;

  private final Counter stored;
  private final Counter skipped;
  private final Map<String, Long> loggedNanos = new HashMap<>();

  public Tally(PrometheusRegistry registry) {
    stored =
        Counter.builder()
            .name("cairn_gateway_readings_total")
            .help("Readings written to the history, including redeliveries")
            .labelNames("source")
            .withoutExemplars()
            .register(registry);
    skipped =
        Counter.builder()
            .name("cairn_gateway_skipped_total")
            .help("Input that gave no value, in whole or in part")
            .labelNames("source", "reason")
            .withoutExemplars()
            .register(registry);
  }

  void stored(String source, int readings) {
    stored.labelValues(source).inc(readings);
  }

  /// `detail` may be any text from a device.
  public synchronized void skip(String source, Reason reason, String detail) {
    var label = reason.label();
    var count = skipped.labelValues(source, label);
    count.inc();
    long now = System.nanoTime();
    var last = loggedNanos.get(source + label);
    if (last == null || now - last >= LOG_INTERVAL.toNanos()) {
      loggedNanos.put(source + label, now);
      log.atLevel(reason.isHarmless() ? Level.INFO : Level.WARN)
          .addKeyValue("source", source)
          .addKeyValue("reason", label)
          .addKeyValue("total", count.getLongValue())
          .addKeyValue(
              "detail",
              Printable.of(
                  Ascii.truncate(detail, DETAIL_LENGTH_MAX, "...")
                      .getBytes(StandardCharsets.UTF_8)))
          .log("skipped input");
    }
  }
}
