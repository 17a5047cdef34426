package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.RandomSource;
import java.util.ArrayList;
import java.util.List;

/// Keeps a uniform reservoir sample of a Region's reads. Thread-safe.
///
/// Each sample draws the gap to the next one, so a skipped read costs one decrement. The decrement
/// is deliberately unsynchronized: a race may skip or sample an extra read, which is harmless.
final class ReadSampler {
  private final int capacity;
  private final RandomSource random;
  private final List<ReadRange> samples;
  private long passed;
  private int gap = 1;
  private int untilNextSample = 1;

  ReadSampler(int capacity, RandomSource random) {
    this.capacity = capacity;
    this.random = random;
    this.samples = new ArrayList<>(capacity);
  }

  void offer(byte[] key) {
    if (--untilNextSample <= 0) {
      var point = Key.of(key.clone());
      addSample(new ReadRange(point, point));
    }
  }

  void offer(Key from, Key to) {
    if (--untilNextSample <= 0) {
      addSample(new ReadRange(from, to));
    }
  }

  private synchronized void addSample(ReadRange range) {
    passed += gap;
    if (samples.size() < capacity) {
      samples.add(range);
      gap = 1;
    } else {
      samples.set(random.nextInt(capacity), range);
      // On average, sample one read in passed / capacity.
      gap = 1 + random.nextInt(Math.clamp(2 * passed / capacity, 1, 1 << 20));
    }
    untilNextSample = gap;
  }

  synchronized List<ReadRange> samples() {
    return List.copyOf(samples);
  }
}
