package dev.cairn.server.trace;

import dev.cairn.base.bytes.Key;
import dev.cairn.net.debug.DiagnosticsService;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs slow requests with their stages. Time spent waiting for another transaction's lock does not
/// count, because it says nothing about the store.
///
/// The log is rate-limited: when everything is slow, thousands of lines add no information and slow
/// the store further. Thread-safe.
public final class SlowLog implements CompletedRequest.Listener {
  private static final Logger log = LoggerFactory.getLogger(SlowLog.class);
  private static final double NANOS_PER_MILLI = 1e6;
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final int KEY_BYTES_MAX = 128;
  private static final int LINES_PER_SECOND_MAX = 10;

  private final Supplier<Duration> threshold;
  private long second;
  private int lines;
  private long suppressed;

  /// @param threshold the duration at which a request is slow, 0 to disable; may change at any time
  public SlowLog(Supplier<Duration> threshold) {
    this.threshold = threshold;
  }

  boolean isSlow(CompletedRequest request) {
    var limit = threshold.get();
    return !limit.isZero()
        && request.duration().minus(request.stages().blocked()).compareTo(limit) >= 0;
  }

  @Override
  public void onCompleted(CompletedRequest request) {
    if (!isSlow(request)) {
      return;
    }
    long suppressedBefore = admit(request.completedNanos() / NANOS_PER_SECOND);
    if (suppressedBefore >= 0) {
      logRequest(request, suppressedBefore);
    }
  }

  /// Returns the number of lines suppressed since the last one, or a negative number if this one is
  /// suppressed too.
  private synchronized long admit(long now) {
    if (now != second) {
      second = now;
      lines = 0;
    }
    if (lines == LINES_PER_SECOND_MAX) {
      suppressed++;
      return -1;
    }
    lines++;
    long suppressedBefore = suppressed;
    suppressed = 0;
    return suppressedBefore;
  }

  private static Key keyOf(CompletedRequest request) {
    var key = RequestKeys.first(request.request());
    return Key.of(key.substring(0, Math.min(key.size(), KEY_BYTES_MAX)).toByteArray());
  }

  private static void logRequest(CompletedRequest request, long suppressed) {
    var line =
        log.atWarn()
            .addKeyValue("type", request.type())
            .addKeyValue("region", request.context().getRegionId())
            .addKeyValue("took_ms", request.duration().toMillis());
    for (var stage : request.stages().until(request.completedNanos())) {
      line =
          line.addKeyValue(
              stage.name() + "_ms",
              "%.1f".formatted((stage.to() - stage.from()) / NANOS_PER_MILLI));
    }
    line = line.addKeyValue("client", request.client()).addKeyValue("key", keyOf(request));
    var source = request.context().getRequestSource();
    line = source.isEmpty() ? line : line.addKeyValue("source", source);
    (suppressed == 0 ? line : line.addKeyValue("suppressed", suppressed))
        .log(DiagnosticsService.SLOW_REQUEST);
  }
}
