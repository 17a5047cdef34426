package dev.cairn.server.corruption;

import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.rocks.DataFile;
import dev.cairn.store.config.DiskSettings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Verifies all data files in passes, at a limited average rate, so that corruption in data that
/// nobody reads is found while other replicas are still intact.
///
/// Use it from one thread, except the getters.
public final class Scrubber {
  /// Leaves the disk to the start of the store.
  private static final Duration FIRST_PASS_DELAY = Duration.ofSeconds(10);

  private static final double NANOS_PER_SECOND = 1e9;

  private final Supplier<List<DataFile>> files;
  private final Consumer<String> verify;
  private final Settings settings;
  private final Clock clock;
  private final ArrayDeque<DataFile> pending = new ArrayDeque<>();
  private final AtomicLong verifiedBytes = new AtomicLong();
  private long passStartNanos;
  private boolean hasStarted;
  private long pausedUntilNanos;

  Scrubber(
      Supplier<List<DataFile>> files, Consumer<String> verify, Settings settings, Clock clock) {
    this.files = files;
    this.verify = verify;
    this.settings = settings;
    this.clock = clock;
    this.pausedUntilNanos = clock.monotonicNanos() + FIRST_PASS_DELAY.toNanos();
  }

  /// Verifies the next file, if the limits allow it now.
  void step() {
    var disk = settings.get(DiskSettings.class);
    long bytesPerSecond = disk.scrubBytesPerSec().bytes();
    long now = clock.monotonicNanos();
    if (bytesPerSecond == 0 || now - pausedUntilNanos < 0) {
      return;
    }
    boolean passIsDue =
        !hasStarted || Duration.ofNanos(now - passStartNanos).compareTo(disk.scrubInterval()) >= 0;
    if (pending.isEmpty() && passIsDue) {
      hasStarted = true;
      passStartNanos = now;
      pending.addAll(files.get());
    }
    var file = pending.poll();
    if (file != null) {
      verify.accept(file.name());
      verifiedBytes.addAndGet(file.bytes());
      pausedUntilNanos = now + (long) (file.bytes() * NANOS_PER_SECOND / bytesPerSecond);
    }
  }

  long verifiedBytes() {
    return verifiedBytes.get();
  }
}
