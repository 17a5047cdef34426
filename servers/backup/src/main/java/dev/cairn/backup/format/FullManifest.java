package dev.cairn.backup.format;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kvproto.keyspacepb.KeyspaceMeta;

/// The contents of a full backup.
///
/// @param backupTs the timestamp at which transactional data was read
/// @param finishedTs a timestamp allocated after the last segment was read
/// @param segments only those that are in no part, in key order; [#forEachSegment] has all. All
///   segments together cover the key space exactly once.
/// @param parts stored only if there are any
public record FullManifest(
    long clusterId,
    RawFormat rawFormat,
    long backupTs,
    long finishedTs,
    List<Keyspace> keyspaces,
    List<Segment> segments,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<ManifestPart.Ref> parts) {
  /// The name of the manifest in its storage.
  public static final String NAME = "backup.meta";

  /// The directory of the data files.
  public static final String DATA_DIRECTORY = "data/";

  private static final Pattern DATA_FILE =
      Pattern.compile(DATA_DIRECTORY + "\\d+/\\d+-\\p{XDigit}{16}-\\d+");

  /// A range that was read from one snapshot of one Region.
  ///
  /// @param position that of the snapshot
  /// @param rawPairs how many of the records are raw
  /// @param damagedKeys the first [DamagedKeys#NAMED_MAX] keys that are left out. The field is
  ///   stored only if there are any.
  public record Segment(
      KeyRange range,
      Position position,
      long rawPairs,
      List<FileRef> files,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
          List<Key> damagedKeys) {}

  /// A keyspace definition of API V2.
  public record Keyspace(int id, String name, String state, Map<String, String> config) {
    public static Keyspace of(KeyspaceMeta meta) {
      return new Keyspace(
          meta.getId(), meta.getName(), meta.getState().name(), new TreeMap<>(meta.getConfigMap()));
    }
  }

  /// Whether a store gives this name to a data file of a full backup.
  public static boolean isDataFile(String name) {
    return DATA_FILE.matcher(name).matches();
  }

  /// Passes all segments to `action`, in no particular order. Holds one part at a time, and throws
  /// as [ManifestPart.Ref#read] does.
  public void forEachSegment(ExternalStorage storage, Consumer<Segment> action) {
    parts.forEach(part -> part.read(storage).forEach(action));
    segments.forEach(action);
  }

  /// The size of the whole backup.
  public BackupTotals totals() {
    return parts.stream()
        .map(ManifestPart.Ref::totals)
        .reduce(BackupTotals.of(segments), BackupTotals::plus);
  }

  /// The first timestamp that a log backup can restore from this backup. Raw pairs have no
  /// versions, and were read at any time until its end.
  public long earliestPoint() {
    return totals().rawPairs() > 0 ? finishedTs : backupTs;
  }

  /// Says what the backup lacks; empty if it is complete.
  public Optional<String> incompleteness() {
    var keys =
        Stream.concat(
                parts.stream().map(ManifestPart.Ref::damagedKeys),
                segments.stream().map(Segment::damagedKeys))
            .flatMap(List::stream)
            .distinct()
            .sorted()
            .toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of("the full backup is incomplete; it lacks " + DamagedKeys.describe(keys));
  }
}
