package dev.cairn.coprocessor.aggregate;

import dev.cairn.coprocessor.context.MemoryBudget;

/// A hash table from 64-bit codes to group numbers, with linear probing. Several groups may have
/// the same code.
final class GroupTable {
  static final int NONE = -1;

  private static final int CAPACITY_MIN = 16;
  private static final long SLOT_BYTES = Long.BYTES + Integer.BYTES;

  private final MemoryBudget memory;
  private final long seed;
  private long[] codes = {};

  /// One more than the group's number; 0 in a free slot.
  private int[] entries = {};

  private int size;

  /// @param seed keeps stored values from being chosen so that they crowd into adjacent slots
  GroupTable(long seed, MemoryBudget memory) {
    this.seed = seed;
    this.memory = memory;
    resize(CAPACITY_MIN);
  }

  /// A one-to-one function that spreads each bit of `value` over the result.
  static long mix(long value) {
    long mixed = (value ^ (value >>> 32)) * 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 29)) * 0xbf58476d1ce4e5b9L;
    return mixed ^ (mixed >>> 32);
  }

  /// The first slot that has `code` or is free.
  int find(long code) {
    return findFrom((int) mix(code ^ seed), code);
  }

  /// The next such slot after `slot`.
  int findNext(int slot, long code) {
    return findFrom(slot + 1, code);
  }

  /// The group in `slot`, or [#NONE].
  int group(int slot) {
    return entries[slot] - 1;
  }

  /// Fills a free slot that was just found for `code`.
  void put(int slot, long code, int group) {
    codes[slot] = code;
    entries[slot] = group + 1;
    if (++size > entries.length / 2) {
      resize(entries.length * 2);
    }
  }

  private int findFrom(int start, long code) {
    int mask = entries.length - 1;
    int slot = start & mask;
    while (entries[slot] != 0 && codes[slot] != code) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void resize(int capacity) {
    memory.reserve(capacity * SLOT_BYTES);
    var oldCodes = codes;
    var oldEntries = entries;
    codes = new long[capacity];
    entries = new int[capacity];
    for (int old = 0; old < oldEntries.length; old++) {
      if (oldEntries[old] != 0) {
        int slot = find(oldCodes[old]);
        while (entries[slot] != 0) {
          slot = findNext(slot, oldCodes[old]);
        }
        codes[slot] = oldCodes[old];
        entries[slot] = oldEntries[old];
      }
    }
    memory.release(oldEntries.length * SLOT_BYTES);
  }
}
