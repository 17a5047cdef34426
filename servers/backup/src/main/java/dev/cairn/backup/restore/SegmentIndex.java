package dev.cairn.backup.restore;

import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.ManifestPart;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The segments of a full backup by key. The lists of their files stay in the manifest's parts
/// until they are needed. Thread-safe.
final class SegmentIndex {
  private static final int CACHED_PARTS_MAX = 16;

  private final ExternalStorage storage;
  private final FullManifest manifest;
  private final List<Entry> entries = new ArrayList<>();

  /// By name, the least recently used first. Guarded by itself.
  private final SequencedMap<String, List<Segment>> cachedParts = new LinkedHashMap<>();

  /// A segment without its files.
  ///
  /// @param part null if the segment is in the manifest itself
  /// @param index its place there
  record Entry(
      KeyRange range,
      Position position,
      boolean hasFiles,
      boolean hasRawPairs,
      long dataBytes,
      ManifestPart.@Nullable Ref part,
      int index) {}

  /// Reads every part, and throws as [ManifestPart.Ref#read] does.
  SegmentIndex(ExternalStorage storage, FullManifest manifest) {
    this.storage = storage;
    this.manifest = manifest;
    manifest.parts().forEach(part -> addAll(part.read(storage), part));
    addAll(manifest.segments(), null);
    if (!manifest.parts().isEmpty()) {
      entries.sort(Comparator.comparing(entry -> entry.range().start()));
    }
  }

  private void addAll(List<Segment> segments, ManifestPart.@Nullable Ref part) {
    for (int index = 0; index < segments.size(); index++) {
      var segment = segments.get(index);
      long dataBytes = segment.files().stream().mapToLong(FileRef::dataBytes).sum();
      entries.add(
          new Entry(
              segment.range(),
              segment.position(),
              !segment.files().isEmpty(),
              segment.rawPairs() > 0,
              dataBytes,
              part,
              index));
    }
  }

  /// The lookups need these to cover the key space exactly once, in key order. The caller checks
  /// that.
  List<Entry> all() {
    return Collections.unmodifiableList(entries);
  }

  Entry containing(Key key) {
    return entries.get(indexOf(key));
  }

  Stream<Entry> overlapping(KeyRange range) {
    return entries.subList(indexOf(range.start()), entries.size()).stream()
        .takeWhile(entry -> entry.range().overlaps(range));
  }

  private int indexOf(Key key) {
    int low = 0;
    int high = entries.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (entries.get(middle).range().start().compareTo(key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /// Reads at most one part.
  List<FileRef> files(Entry entry) {
    if (!entry.hasFiles()) {
      return List.of();
    }
    var part = entry.part();
    return (part == null ? manifest.segments() : segmentsOf(part)).get(entry.index()).files();
  }

  private List<Segment> segmentsOf(ManifestPart.Ref part) {
    List<Segment> segments;
    synchronized (cachedParts) {
      segments = cachedParts.get(part.name());
    }
    if (segments == null) {
      segments = part.read(storage);
    }
    synchronized (cachedParts) {
      cachedParts.putLast(part.name(), segments);
      if (cachedParts.size() > CACHED_PARTS_MAX) {
        cachedParts.pollFirstEntry();
      }
    }
    return segments;
  }
}
