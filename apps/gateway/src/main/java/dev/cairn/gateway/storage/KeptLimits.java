package dev.cairn.gateway.storage;

import dev.cairn.gateway.config.GatewayConfig;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the oldest kept messages, to hold them within their size and age. Thread-safe.
public final class KeptLimits {
  private static final Logger log = LoggerFactory.getLogger(KeptLimits.class);
  private static final int BATCH_KEYS = 1_024;

  /// What stays of the size limit once it is exceeded, so that a pass is not needed again at once.
  private static final double SHARE_AFTER_OVERFLOW = 0.9;

  private final GatewayConfig.Kept limits;
  private final Counter deleted;

  /// Too high after a command has deleted messages, until the next pass.
  private final AtomicLong bytes = new AtomicLong();

  public KeptLimits(GatewayConfig.Kept limits, PrometheusRegistry registry) {
    this.limits = limits;
    deleted =
        Counter.builder()
            .name("cairn_gateway_kept_deleted_total")
            .help("Kept messages that were deleted to stay within max-size or max-age")
            .labelNames("limit")
            .withoutExemplars()
            .register(registry);
    // An alert on the increase needs a sample from before it.
    deleted.initLabelValues("size");
    deleted.initLabelValues("age");
    GaugeWithCallback.builder()
        .name("cairn_gateway_kept_bytes")
        .help("The size of the kept messages; it follows a replay within ten minutes")
        .callback(samples -> samples.call((double) bytes.get()))
        .register(registry);
  }

  Duration maxAge() {
    return limits.maxAge();
  }

  void add(long size) {
    bytes.addAndGet(size);
  }

  boolean isExceeded() {
    return bytes.get() > limits.maxSize().bytes();
  }

  /// Makes one pass.
  synchronized void apply(KeptStore store, Instant now) {
    long before = bytes.get();
    var oldest = now.minus(limits.maxAge());
    long size = 0;
    for (var entry : store.newestFirst()) {
      size += entry.arrival().isBefore(oldest) ? 0 : entry.bytes();
    }
    long max = limits.maxSize().bytes();
    if (size > max) {
      log.atWarn()
          .log(
              "the kept messages exceed kept.max-size, so the oldest are deleted; see 'cairn gateway kept', then correct the mapping and replay them");
    }
    long left = trim(store, oldest, size > max ? (long) (max * SHARE_AFTER_OVERFLOW) : max);
    bytes.addAndGet(left - before);
  }

  /// Returns the size that is left.
  private long trim(KeptStore store, Instant oldest, long max) {
    var tooOld = new ArrayList<String>();
    var tooMany = new ArrayList<String>();
    long seen = 0;
    long left = 0;
    for (var entry : store.newestFirst()) {
      seen += entry.bytes();
      if (entry.arrival().isBefore(oldest)) {
        tooOld.add(entry.key());
      } else if (seen > max) {
        tooMany.add(entry.key());
      } else {
        left = seen;
      }
      if (tooOld.size() + tooMany.size() == BATCH_KEYS) {
        delete(store, tooOld, "age");
        delete(store, tooMany, "size");
      }
    }
    delete(store, tooOld, "age");
    delete(store, tooMany, "size");
    return left;
  }

  private void delete(KeptStore store, List<String> keys, String limit) {
    store.deleteKeys(keys);
    deleted.labelValues(limit).inc(keys.size());
    keys.clear();
  }
}
