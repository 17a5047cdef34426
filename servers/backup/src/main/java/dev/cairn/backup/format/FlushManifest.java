package dev.cairn.backup.format;

import dev.cairn.base.bytes.KeyRange;
import java.util.List;

/// The result of one flush of one store.
///
/// @param taskStartTs identifies the task; see [LogHeader]
/// @param maxTs at least every stamp, commit ts and checkpoint in this flush
/// @param images the raw images whose pairs are in `files`
/// @param checkpoints how far the ranges that the store led are complete, with this and earlier
///   flushes
/// @param previous the [#objectName] of the last successful flush of the same running session, or
///   empty if this is its first. Restore follows it to detect a lost manifest.
/// @param scannedFromTs the highest task checkpoint that a scan in this flush started from, or 0.
///   Earlier flushes of all stores must reach it, or one of them is lost.
public record FlushManifest(
    long taskStartTs,
    long store,
    long flushTs,
    long maxTs,
    List<FileRef> files,
    List<Image> images,
    List<Checkpoint> checkpoints,
    String previous,
    long scannedFromTs) {
  /// The directory of all flush manifests.
  public static final String DIRECTORY = "log/meta/";

  /// A copy of all raw pairs in `range`. It replaces every raw record with an earlier position.
  public record Image(KeyRange range, Position position, long stamp) {}

  /// Every version in `range` with a commit ts up to `ts` is in external storage.
  public record Checkpoint(KeyRange range, long ts) {}

  /// The manifest's name; names sort by flush ts.
  public String objectName() {
    return objectName(flushTs, store);
  }

  static String objectName(long flushTs, long store) {
    return DIRECTORY + "%016x-%d".formatted(flushTs, store);
  }
}
