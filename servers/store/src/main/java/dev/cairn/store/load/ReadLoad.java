package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.RandomSource;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the local reads of one Region, and samples them while it is hot. Counting is cheap and
/// does not allocate. Thread-safe.
public final class ReadLoad {
  private final LongAdder reads = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private volatile @Nullable ReadSampler reservoir;
  private Counts checked = new Counts(0, 0);
  private volatile Counts reported = new Counts(0, 0);

  /// Records a point read that returned `byteCount` bytes.
  public void count(byte[] key, long byteCount) {
    add(byteCount);
    var sampler = reservoir;
    if (sampler != null) {
      sampler.offer(key);
    }
  }

  /// Records a scan from `from` (inclusive) to `to` (empty: unbounded) that returned `byteCount`
  /// bytes.
  public void count(Key from, Key to, long byteCount) {
    add(byteCount);
    var sampler = reservoir;
    if (sampler != null) {
      sampler.offer(from, to);
    }
  }

  private void add(long byteCount) {
    reads.increment();
    bytes.add(byteCount);
  }

  /// The number of point and range reads, and the bytes that they returned.
  public record Counts(long reads, long bytes) {
    Counts since(Counts earlier) {
      return new Counts(reads - earlier.reads, bytes - earlier.bytes);
    }
  }

  /// The cumulative counts up to now.
  public Counts current() {
    return new Counts(reads.sum(), bytes.sum());
  }

  /// The counts since the previous call, for the check of a hot Region. Call from one thread only.
  Counts takeUnchecked() {
    var before = checked;
    checked = current();
    return checked.since(before);
  }

  /// The counts since the previous call, for a Region heartbeat. Call from one thread only.
  public Counts takeUnreported() {
    var before = reported;
    reported = current();
    return reported.since(before);
  }

  /// The cumulative counts as of the last Region heartbeat.
  public Counts reported() {
    return reported;
  }

  /// Stops sampling, if active, and returns the samples.
  List<ReadRange> takeSamples() {
    var sampler = reservoir;
    reservoir = null;
    return sampler == null ? List.of() : sampler.samples();
  }

  /// Starts sampling up to `capacity` reads.
  void startSampling(int capacity, RandomSource random) {
    reservoir = new ReadSampler(capacity, random);
  }
}
