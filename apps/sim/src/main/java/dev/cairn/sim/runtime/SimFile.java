package dev.cairn.sim.runtime;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.TreeSet;

/// A simulated file. A power loss keeps everything up to the last sync; each sector written since
/// then ends up with either its old or its new content.
final class SimFile implements SimInode {
  static final int SECTOR = 512;

  private byte[] bytes = {};
  private int size;
  private int durableSize;
  private int unsyncedFrom = Integer.MAX_VALUE;

  /// The previous content of each sector changed since the last sync.
  private final TreeMap<Integer, byte[]> oldSectors = new TreeMap<>();

  /// For each sector that a failed sync marked clean without writing it, what the disk holds.
  private final TreeMap<Integer, byte[]> unwritten = new TreeMap<>();

  /// The start offset of each synced run of writes.
  private final TreeSet<Integer> syncedRunStarts = new TreeSet<>();

  int size() {
    return size;
  }

  int read(ByteBuffer buffer, long position) {
    int length = (int) Math.max(0, Math.min(buffer.remaining(), size - position));
    if (length > 0) {
      buffer.put(bytes, (int) position, length);
    }
    return length;
  }

  void write(ByteBuffer buffer, long position) {
    int at = Math.toIntExact(position);
    int length = buffer.remaining();
    reserve(at + length);
    unsyncedFrom = Math.min(unsyncedFrom, at);
    saveOldSectors(at, at + length);
    buffer.get(bytes, at, length);
    size = Math.max(size, at + length);
  }

  void truncate(int newSize) {
    if (newSize < size) {
      syncedRunStarts.tailSet(newSize, true).clear();
      saveOldSectors(newSize, size);
      Arrays.fill(bytes, newSize, size, (byte) 0);
    } else {
      reserve(newSize);
    }
    size = newSize;
  }

  private void reserve(int length) {
    if (length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length, bytes.length * 2));
    }
  }

  private void saveOldSectors(int from, int to) {
    for (int sector = from / SECTOR; sector * SECTOR < to; sector++) {
      if (!oldSectors.containsKey(sector)) {
        int start = sector * SECTOR;
        byte[] onDisk = unwritten.remove(sector);
        oldSectors.put(
            sector, onDisk != null ? onDisk : Arrays.copyOfRange(bytes, start, start + SECTOR));
      }
    }
  }

  void sync() {
    durableSize = size;
    oldSectors.clear();
    if (unsyncedFrom != Integer.MAX_VALUE) {
      syncedRunStarts.add(unsyncedFrom);
      unsyncedFrom = Integer.MAX_VALUE;
    }
  }

  /// The length of the prefix in which corruption must be detected: the whole file if it was synced
  /// once, otherwise everything before the last synced run. Damage to that run is indistinguishable
  /// from a torn write.
  int checkableSize() {
    return syncedRunStarts.size() < 2 ? size : Math.min(syncedRunStarts.last(), size);
  }

  /// The sync failed, as on Linux: all dirty sectors are marked clean, but only some were written.
  /// The others stay readable until power is lost, and no later sync writes them unless they are
  /// changed again. Sometimes the cache is dropped at once, as Btrfs does.
  void syncFailed(SeededRandom random) {
    if (random.nextBoolean(0.25)) {
      losePower(random);
      return;
    }
    double lost = random.nextInt(5) / 4.0;
    oldSectors.forEach((sector, old) -> {
      if (random.nextBoolean(lost)) {
        unwritten.put(sector, old);
      }
    });
    oldSectors.clear();
    unsyncedFrom = Integer.MAX_VALUE;
  }

  private void restore(int sector, byte[] content) {
    int start = sector * SECTOR;
    reserve(start + SECTOR);
    System.arraycopy(content, 0, bytes, start, SECTOR);
  }

  /// Drops a random part of the unsynced writes.
  void losePower(SeededRandom random) {
    int newSize =
        switch (random.nextInt(3)) {
          case 0 -> durableSize;
          case 1 -> size;
          default -> (int) random.between(Math.min(size, durableSize), Math.max(size, durableSize));
        };
    double lost = random.nextInt(5) / 4.0;
    oldSectors.forEach((sector, old) -> {
      if (random.nextBoolean(lost)) {
        restore(sector, old);
      }
    });
    unwritten.forEach(this::restore);
    unwritten.clear();
    reserve(newSize);
    if (newSize < bytes.length) {
      Arrays.fill(bytes, newSize, bytes.length, (byte) 0);
    }
    size = newSize;
    unsyncedFrom = Integer.MAX_VALUE;
    sync();
  }

  void flip(long bit) {
    bytes[(int) (bit / 8)] ^= (byte) (1 << (bit % 8));
  }
}
