package dev.cairn.backup.restore;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RangeMax;
import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The ranges whose raw writes just before one timestamp may be missing from a log, because an
/// image follows that timestamp before their checkpoint has reached it. Not thread-safe.
final class RawGaps {
  /// @param startTs the range is complete up to this time, and again from the image's stamp on
  private record Gap(long startTs, FlushManifest.Image image) {}

  private final List<Gap> gaps = new ArrayList<>();
  private final Set<FlushManifest.Image> images = new HashSet<>();
  private final RangeMax<Boolean> inGap = new RangeMax<>(false);
  private boolean hasRawData;
  private boolean hasRawDataInGap;

  RawGaps(FullBackupReader full, LogBackupIndex index, long ts, KeyFilter filter) {
    var checkpoints = index.initialCheckpoints();
    checkpoints.raise(KeyRange.ALL, full.manifest().backupTs());
    for (var flush : index.flushes()) {
      for (var image : flush.images()) {
        if (Timestamps.isAfter(image.stamp(), ts)
            && Timestamps.isBefore(checkpoints.min(), ts)
            && filter.hasRawKeys()
            && filter.overlaps(full.manifest().rawFormat(), image.range())) {
          checkpoints.spans().stream()
              .filter(span ->
                  span.range().overlaps(image.range()) && Timestamps.isBefore(span.value(), ts))
              .mapToLong(RangeMax.Span::value)
              .min()
              .ifPresent(startTs -> add(new Gap(startTs, image), full));
        }
      }
      flush.checkpoints().forEach(reached -> checkpoints.raise(reached.range(), reached.ts()));
    }
    hasRawData = full.segments().all().stream().anyMatch(SegmentIndex.Entry::hasRawPairs);
  }

  /// Nothing is missing if the full backup is as new as the image.
  private void add(Gap gap, FullBackupReader full) {
    var image = gap.image();
    var older =
        full.segments()
            .overlapping(image.range())
            .filter(segment -> segment.position().compareTo(image.position()) < 0)
            .toList();
    if (!older.isEmpty()) {
      gaps.add(gap);
      images.add(image);
      inGap.raise(image.range(), true);
      hasRawDataInGap |= older.stream().anyMatch(SegmentIndex.Entry::hasRawPairs);
    }
  }

  /// The images that end the gaps.
  Set<FlushManifest.Image> images() {
    return images;
  }

  /// The time at which the last gap ends, or 0.
  long endTs() {
    return images.stream().mapToLong(FlushManifest.Image::stamp).max().orElse(0);
  }

  /// Takes a record of the log, whatever its time.
  void observe(BackupRecord record) {
    if (record instanceof BackupRecord.Raw raw) {
      hasRawData = true;
      hasRawDataInGap |= inGap.get(raw.key());
    }
  }

  /// If not, a gap can hide only a key that was both written and deleted in it.
  boolean coverRawData() {
    return hasRawDataInGap;
  }

  /// Empty if there is no gap, or no raw data at all.
  Optional<String> describe() {
    if (gaps.isEmpty() || !hasRawData) {
      return Optional.empty();
    }
    long startTs = gaps.stream().mapToLong(Gap::startTs).min().orElseThrow();
    return Optional.of(
        "some raw keys may have their values from as early as %s: the log lacks their writes from then until %s, because it was paused, a store exceeded its log backup memory quota, or their Region changed its leader or range"
            .formatted(RestoreWindow.describe(startTs), RestoreWindow.describe(endTs())));
  }
}
