package dev.cairn.coprocessor.analyze;

import com.google.common.hash.Hashing;
import dev.cairn.coprocessor.codec.DatumWriter;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import java.util.Arrays;
import kvproto.tipb.FMSketch;

/// Estimates the number of distinct values (TiDB's FM sketch): it keeps the hashes whose low bits
/// are zero, and requires one more such bit whenever it has too many.
final class DistinctSketch {
  private static final int CAPACITY_MIN = 16;
  private static final int SIZE_MAX = 1 << 24;

  /// A slot, and its share of the response.
  private static final long SLOT_BYTES = 3 * Long.BYTES;

  private final long sizeMax;
  private final MemoryBudget memory;

  /// An open-addressing set, in which 0 marks a free slot.
  private long[] slots = new long[CAPACITY_MIN];

  private boolean hasZero;
  private int size;
  private long mask;

  DistinctSketch(long sizeMax, MemoryBudget memory) {
    if (sizeMax < 0 || sizeMax > SIZE_MAX) {
      throw RequestException.malformed("sketch_size must be from 0 to " + SIZE_MAX);
    }
    memory.reserve(CAPACITY_MIN * SLOT_BYTES);
    this.sizeMax = sizeMax;
    this.memory = memory;
  }

  /// Adds the value whose encoding is in `datums`.
  void add(DatumWriter datums) {
    long hash = Hashing.murmur3_128().hashBytes(datums.buffer(), 0, datums.size()).asLong();
    if ((hash & mask) != 0) {
      return;
    }
    insert(hash);
    if (size > sizeMax) {
      mask = mask << 1 | 1;
      rebuild(slots.length);
    } else if (size > slots.length / 2) {
      memory.reserve(slots.length * SLOT_BYTES);
      rebuild(slots.length * 2);
    }
  }

  private void insert(long hash) {
    if (hash == 0) {
      size += hasZero ? 0 : 1;
      hasZero = true;
      return;
    }
    int slot = (int) (hash >>> Integer.SIZE) & (slots.length - 1);
    while (slots[slot] != 0 && slots[slot] != hash) {
      slot = (slot + 1) & (slots.length - 1);
    }
    size += slots[slot] == 0 ? 1 : 0;
    slots[slot] = hash;
  }

  private void rebuild(int capacity) {
    var old = slots;
    slots = new long[capacity];
    size = hasZero ? 1 : 0;
    for (long hash : old) {
      if (hash != 0 && (hash & mask) == 0) {
        insert(hash);
      }
    }
  }

  FMSketch toProto() {
    var sketch = FMSketch.newBuilder().setMask(mask);
    Arrays.stream(slots).filter(hash -> hash != 0).forEach(sketch::addHashset);
    return (hasZero ? sketch.addHashset(0) : sketch).build();
  }
}
