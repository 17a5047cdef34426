package dev.cairn.pd.feature.gc;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Finds the timestamp that is one life time old, both by the timestamps and by elapsed time.
///
/// When the wall clock jumps forward, so do the timestamps, and all history seems old at once.
/// Earlier timestamps with known ages keep it readable for the life time.
///
/// The same happens when a leader with a clock that is ahead takes over. So the time that follows
/// from those ages is stored, and the next leader continues from it. That leader keeps more history
/// by the time without a leader, until it has led for a life time. Not thread-safe.
public final class GcHorizon {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final int SAMPLES_PER_LIFE_TIME = 16;
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(10);

  private record Sample(long timestamp, long nanos) {}

  private final MetaStore meta;
  private final Clock clock;
  private final LongSupplier timestamps;

  /// The later samples, oldest first.
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();

  /// The newest sample that is at least a life time old, or else the stored time.
  private Sample base;

  private long savedNanos;

  GcHorizon(MetaStore meta, Clock clock, LongSupplier timestamps) {
    this.meta = meta;
    this.clock = clock;
    this.timestamps = timestamps;
    long stored = MetaNumberCodec.read(meta, MetaKeys.GC_TIME, 0);
    this.base =
        stored == 0 ? sample() : new Sample(Timestamps.ofMillis(stored), clock.monotonicNanos());
    this.savedNanos = clock.monotonicNanos() - SAVE_INTERVAL.toNanos();
  }

  /// Takes a sample and stores the time, if they are due. Call once a second, whoever runs GC.
  void tick(Duration lifeTime) {
    long nanos = clock.monotonicNanos();
    if (lifeTime.isPositive()) {
      long interval = lifeTime.toNanos() / SAMPLES_PER_LIFE_TIME;
      if (samples.isEmpty() || nanos - samples.getLast().nanos() >= interval) {
        samples.add(sample());
      }
      while (!samples.isEmpty() && nanos - samples.getFirst().nanos() >= lifeTime.toNanos()) {
        base = samples.removeFirst();
      }
    }
    if (nanos - savedNanos >= SAVE_INTERVAL.toNanos()) {
      meta.apply(new MetaBatch().put(MetaKeys.GC_TIME, Timestamps.physicalMillis(now())));
      savedNanos = nanos;
    }
  }

  /// The newest timestamp that is certainly `lifeTime` old.
  long before(Duration lifeTime) {
    return now() - Timestamps.ofMillis(lifeTime.toMillis());
  }

  private long now() {
    var latest = sample();
    long elapsed = Timestamps.ofMillis((latest.nanos() - base.nanos()) / NANOS_PER_MILLI);
    return Math.min(latest.timestamp(), base.timestamp() + elapsed);
  }

  /// The timestamp is allocated first, so that its age is not overstated.
  private Sample sample() {
    return new Sample(timestamps.getAsLong(), clock.monotonicNanos());
  }
}
