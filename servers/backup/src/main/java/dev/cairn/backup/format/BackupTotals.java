package dev.cairn.backup.format;

import dev.cairn.backup.format.FullManifest.Segment;
import java.util.List;

/// The size of a full backup, or of some of its segments.
///
/// @param dataBytes the bytes of its keys and values
/// @param storedBytes the bytes of its data files, before encryption
public record BackupTotals(
    int segments,
    long files,
    long transactionalKeys,
    long rawPairs,
    long dataBytes,
    long storedBytes) {
  public static BackupTotals of(List<Segment> segments) {
    var files = segments.stream().flatMap(segment -> segment.files().stream()).toList();
    long rawPairs = segments.stream().mapToLong(Segment::rawPairs).sum();
    return new BackupTotals(
        segments.size(),
        files.size(),
        files.stream().mapToLong(FileRef::records).sum() - rawPairs,
        rawPairs,
        files.stream().mapToLong(FileRef::dataBytes).sum(),
        files.stream().mapToLong(FileRef::size).sum());
  }

  BackupTotals plus(BackupTotals other) {
    return new BackupTotals(
        segments + other.segments,
        files + other.files,
        transactionalKeys + other.transactionalKeys,
        rawPairs + other.rawPairs,
        dataBytes + other.dataBytes,
        storedBytes + other.storedBytes);
  }
}
