package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Dice;
import java.util.ArrayList;
import java.util.List;

/// Keeps a uniform reservoir sample of a Region's reads. Thread-safe.
///
/// Each sample draws the gap to the next one, so a skipped read costs one decrement. The decrement
/// is deliberately unsynchronized: a race may skip or sample an extra read, which is harmless.
final class Reservoir {
  private final int capacity;
  private final Dice dice;
  private final List<Span> taken;
  private long passed;
  private int gap = 1;
  private int left = 1;

  Reservoir(int capacity, Dice dice) {
    this.capacity = capacity;
    this.dice = dice;
    this.taken = new ArrayList<>(capacity);
  }

  void offer(byte[] key) {
    if (--left <= 0) {
      var only = Key.of(key.clone());
      take(new Span(only, only));
    }
  }

  void offer(Key from, Key to) {
    if (--left <= 0) {
      take(new Span(from, to));
    }
  }

  private synchronized void take(Span span) {
    passed += gap;
    if (taken.size() < capacity) {
      taken.add(span);
      gap = 1;
    } else {
      taken.set(dice.nextInt(capacity), span);
      // On average, sample one read in passed / capacity.
      gap = 1 + dice.nextInt(Math.clamp(2 * passed / capacity, 1, 1 << 20));
    }
    left = gap;
  }

  synchronized List<Span> taken() {
    return List.copyOf(taken);
  }
}
