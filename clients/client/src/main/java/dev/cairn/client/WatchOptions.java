package dev.cairn.client;

/// Where a [Watch] starts, and how it runs. Immutable.
public final class WatchOptions {
  private static final long BUFFER_BYTES = 64 << 20;
  private static final long BUFFER_BYTES_MIN = 4 << 10;

  /// 0 for the time at which the watch is created.
  final long checkpoint;

  final boolean hasSnapshot;
  final boolean reportsProgress;
  final long bufferBytes;

  private WatchOptions(
      long checkpoint, boolean hasSnapshot, boolean reportsProgress, long bufferBytes) {
    this.checkpoint = checkpoint;
    this.hasSnapshot = hasSnapshot;
    this.reportsProgress = reportsProgress;
    this.bufferBytes = bufferBytes;
  }

  /// The commits after the watch is created.
  public static WatchOptions fromNow() {
    return new WatchOptions(0, false, false, BUFFER_BYTES);
  }

  /// The commits after a checkpoint, or after any other timestamp from PD.
  public static WatchOptions from(long checkpoint) {
    if (checkpoint <= 0) {
      throw new IllegalArgumentException(checkpoint + " is not a timestamp from PD");
    }
    return new WatchOptions(checkpoint, false, false, BUFFER_BYTES);
  }

  /// Begins with all keys that exist at the start.
  public WatchOptions withSnapshot() {
    return new WatchOptions(checkpoint, true, reportsProgress, bufferBytes);
  }

  /// Also returns a set without changes about once a second while nothing is committed, so that a
  /// saved checkpoint stays above the GC safe point.
  public WatchOptions withProgress() {
    return new WatchOptions(checkpoint, hasSnapshot, true, bufferBytes);
  }

  /// Limits the memory for sorting; the default is 64 MiB. The largest transaction must fit, with
  /// its old values and 256 bytes for each key.
  public WatchOptions withBufferBytes(long bytes) {
    if (bytes < BUFFER_BYTES_MIN) {
      throw new IllegalArgumentException(
          "the buffer must have at least " + BUFFER_BYTES_MIN + " bytes, but has " + bytes);
    }
    return new WatchOptions(checkpoint, hasSnapshot, reportsProgress, bytes);
  }
}
