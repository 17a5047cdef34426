package dev.cairn.pd.feature.backup;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaMessages;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import kvproto.cairnpb.TimestampAges;

/// Finds a timestamp that is certainly older than the retention period.
///
/// Timestamps follow a wall clock, so they can jump ahead and make every backup seem old. This
/// clock keeps sample timestamps and counts their ages in the monotonic time of PD's leaders. Time
/// without a leader does not count, so an age is never overstated. Not thread-safe.
final class RetentionClock {
  private static final int SAMPLES_PER_RETENTION = 64;

  /// A leader change loses at most this much of the ages.
  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);

  private final MetaStore meta;
  private final Clock clock;
  private final LongSupplier timestamps;

  /// Oldest first.
  private final List<Sample> samples = new ArrayList<>();

  private long savedMillis;

  /// @param takenMillis in monotonic time
  private record Sample(long ts, long takenMillis) {}

  /// `clock` is the one that the `timestamps` follow.
  RetentionClock(MetaStore meta, Clock clock, LongSupplier timestamps) {
    this.meta = meta;
    this.clock = clock;
    this.timestamps = timestamps;
    this.savedMillis = clock.monotonicMillis();
    MetaMessages.read(meta, MetaKeys.BACKUP_SCHEDULE_AGES, TimestampAges.getDefaultInstance())
        .getSamplesList()
        .forEach(one -> samples.add(new Sample(one.getTs(), savedMillis - one.getAgeMs())));
  }

  /// Takes a sample and stores the ages, if that is due.
  void tick(long retentionMillis) {
    boolean isSampleDue =
        samples.isEmpty() || age(samples.getLast()) >= retentionMillis / SAMPLES_PER_RETENTION;
    if (isSampleDue) {
      // The timestamp is allocated first, so that its age is not overstated.
      samples.add(new Sample(timestamps.getAsLong(), clock.monotonicMillis()));
    }
    while (samples.size() > 1 && age(samples.get(1)) >= retentionMillis) {
      samples.removeFirst();
    }
    if (isSampleDue || clock.monotonicMillis() - savedMillis >= SAVE_INTERVAL.toMillis()) {
      var ages = TimestampAges.newBuilder();
      samples.forEach(one -> ages.addSamplesBuilder().setTs(one.ts()).setAgeMs(age(one)));
      meta.apply(new MetaBatch().put(MetaKeys.BACKUP_SCHEDULE_AGES, ages.build().toByteArray()));
      savedMillis = clock.monotonicMillis();
    }
  }

  /// The newest sample that is old enough both by its age and by the timestamps; 0 if none is.
  long horizon(long retentionMillis) {
    long limitMillis = clock.wallMillis() - retentionMillis;
    long aged =
        samples.stream()
            .filter(one -> age(one) >= retentionMillis)
            .mapToLong(Sample::ts)
            .max()
            .orElse(0);
    return Math.min(aged, Timestamps.ofMillis(Math.max(0, limitMillis)));
  }

  private long age(Sample sample) {
    return clock.monotonicMillis() - sample.takenMillis();
  }
}
