package dev.cairn.server.trace;

import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs slow requests with their stages. Time spent waiting for another transaction's lock does not
/// count, because it says nothing about the store.
///
/// The log is rate-limited: when everything is slow, thousands of lines add no information and slow
/// the store further. Thread-safe.
public final class SlowLog implements AnsweredRequest.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(SlowLog.class);
  private static final double NANOS_PER_MILLI = 1e6;
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final int LINES_A_SECOND = 10;

  private final Supplier<Duration> threshold;
  private long second;
  private int lines;
  private long leftOut;

  /// @param threshold the duration at which a request is slow, 0 to disable; may change at any time
  public SlowLog(Supplier<Duration> threshold) {
    this.threshold = threshold;
  }

  boolean isSlow(AnsweredRequest request) {
    var limit = threshold.get();
    return !limit.isZero()
        && request.took().minus(request.stages().blocked()).compareTo(limit) >= 0;
  }

  @Override
  public void answered(AnsweredRequest request) {
    if (!isSlow(request)) {
      return;
    }
    long before = admit(request.answered() / NANOS_PER_SECOND);
    if (before >= 0) {
      tell(request, before);
    }
  }

  /// Returns the number of lines suppressed since the last one, or a negative number if this one is
  /// suppressed too.
  private synchronized long admit(long now) {
    if (now != second) {
      second = now;
      lines = 0;
    }
    if (lines == LINES_A_SECOND) {
      leftOut++;
      return -1;
    }
    lines++;
    long before = leftOut;
    leftOut = 0;
    return before;
  }

  private static void tell(AnsweredRequest request, long leftOut) {
    var line =
        LOG.atWarn()
            .addKeyValue("type", request.type())
            .addKeyValue("region", request.context().getRegionId())
            .addKeyValue("took_ms", request.took().toMillis());
    for (var stage : request.stages().until(request.answered())) {
      line =
          line.addKeyValue(
              stage.name() + "_ms",
              "%.1f".formatted((stage.to() - stage.from()) / NANOS_PER_MILLI));
    }
    var source = request.context().getRequestSource();
    line = source.isEmpty() ? line : line.addKeyValue("source", source);
    (leftOut == 0 ? line : line.addKeyValue("more_left_out", leftOut)).log("Slow request");
  }
}
