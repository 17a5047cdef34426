package dev.cairn.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Where a [Watch] starts, and how it runs. Immutable.
public final class WatchOptions {
  private static final long BUFFER_BYTES = 64 << 20;
  private static final long BUFFER_BYTES_MIN = 4 << 10;

  /// 0 for the time at which the watch is created.
  final long checkpoint;

  /// Null if the caller has not named one.
  final @Nullable String source;

  final boolean hasSnapshot;
  final boolean reportsProgress;
  final boolean splitsCommits;
  final long bufferBytes;

  private WatchOptions(
      long checkpoint,
      @Nullable String source,
      boolean hasSnapshot,
      boolean reportsProgress,
      boolean splitsCommits,
      long bufferBytes) {
    this.checkpoint = checkpoint;
    this.source = source;
    this.hasSnapshot = hasSnapshot;
    this.reportsProgress = reportsProgress;
    this.splitsCommits = splitsCommits;
    this.bufferBytes = bufferBytes;
  }

  /// The commits after the watch is created. Without a snapshot, creating it waits briefly for its
  /// subscriptions, and the stores scan no data.
  public static WatchOptions fromNow() {
    return new WatchOptions(0, null, false, false, false, BUFFER_BYTES);
  }

  /// The commits after a checkpoint, or after any other timestamp from PD.
  public static WatchOptions from(long checkpoint) {
    if (checkpoint <= 0) {
      throw new IllegalArgumentException(checkpoint + " is not a timestamp from PD");
    }
    return new WatchOptions(checkpoint, null, false, false, false, BUFFER_BYTES);
  }

  /// The commits after a checkpoint that was saved together with its [Watch#source]. Any other
  /// cluster or keyspace refuses it.
  public static WatchOptions from(long checkpoint, String source) {
    return new WatchOptions(
        from(checkpoint).checkpoint,
        Objects.requireNonNull(source, "source"),
        false,
        false,
        false,
        BUFFER_BYTES);
  }

  /// Begins with all keys that exist at the start.
  public WatchOptions withSnapshot() {
    return new WatchOptions(checkpoint, source, true, reportsProgress, splitsCommits, bufferBytes);
  }

  /// Also returns a set without changes about once a second while nothing is committed, so that a
  /// saved checkpoint stays above the GC safe point.
  public WatchOptions withProgress() {
    return new WatchOptions(checkpoint, source, hasSnapshot, true, splitsCommits, bufferBytes);
  }

  /// Returns a commit of more than 4 MiB, or more than the buffer, as several sets in key order, so
  /// that it may have any size. Only the last has a checkpoint; a watch that resumes before that
  /// returns all of them again.
  public WatchOptions withLargeCommitsInParts() {
    return new WatchOptions(checkpoint, source, hasSnapshot, reportsProgress, true, bufferBytes);
  }

  /// Limits the memory for sorting; the default is 64 MiB. A larger backlog is sorted in files in
  /// `java.io.tmpdir`. Without [#withLargeCommitsInParts], the largest transaction must fit, with
  /// its old values and 256 bytes for each key.
  public WatchOptions withBufferBytes(long bytes) {
    if (bytes < BUFFER_BYTES_MIN) {
      throw new IllegalArgumentException(
          "the buffer must have at least " + BUFFER_BYTES_MIN + " bytes, but has " + bytes);
    }
    return new WatchOptions(checkpoint, source, hasSnapshot, reportsProgress, splitsCommits, bytes);
  }
}
