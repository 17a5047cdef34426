package dev.cairn.store.disk;

/// The free and total bytes of a store's disk.
public record DiskSpace(long available, long total) {
  /// The space of a store that has written `used` bytes and may use `capacity`; 0 means no limit.
  public DiskSpace limitedTo(long capacity, long used) {
    return capacity == 0
        ? this
        : new DiskSpace(Math.clamp(capacity - used, 0, available), Math.min(capacity, total));
  }
}
