package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Dice;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts the local reads of one Region, and samples them while it is hot. Counting is cheap and
/// does not allocate. Thread-safe.
public final class ReadLoad {
  private final LongAdder reads = new LongAdder();
  private final LongAdder bytes = new LongAdder();
  private volatile @Nullable Reservoir reservoir;
  private volatile Counted total = new Counted(0, 0);

  /// Records a point read that returned `byteCount` bytes.
  public void count(byte[] key, long byteCount) {
    add(byteCount);
    var open = reservoir;
    if (open != null) {
      open.offer(key);
    }
  }

  /// Records a scan from `from` (inclusive) to `to` (empty: unbounded) that returned `byteCount`
  /// bytes.
  public void count(Key from, Key to, long byteCount) {
    add(byteCount);
    var open = reservoir;
    if (open != null) {
      open.offer(from, to);
    }
  }

  private void add(long byteCount) {
    reads.increment();
    bytes.add(byteCount);
  }

  /// The number of point and range reads, and the bytes that they returned.
  public record Counted(long reads, long bytes) {}

  /// Returns and resets the counts. Call from one thread only.
  Counted take() {
    var taken = new Counted(reads.sumThenReset(), bytes.sumThenReset());
    if (taken.reads > 0) {
      var before = total;
      total = new Counted(before.reads + taken.reads, before.bytes + taken.bytes);
    }
    return taken;
  }

  /// The cumulative counts as of the last reset.
  public Counted total() {
    return total;
  }

  /// Stops sampling, if active, and returns the samples.
  List<Span> takeSamples() {
    var ended = reservoir;
    reservoir = null;
    return ended == null ? List.of() : ended.taken();
  }

  /// Starts sampling up to `capacity` reads.
  void sample(int capacity, Dice dice) {
    reservoir = new Reservoir(capacity, dice);
  }
}
