package dev.cairn.backup.format;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.keyspacepb.KeyspaceMeta;

/// The contents of a full backup.
///
/// @param backupTs the timestamp at which transactional data was read
/// @param finishedTs a timestamp allocated after the last segment was read
/// @param segments in key order; together they cover the key space exactly once
public record FullManifest(
    long clusterId,
    RawFormat rawFormat,
    long backupTs,
    long finishedTs,
    List<Keyspace> keyspaces,
    List<Segment> segments) {
  /// The name of the manifest in its storage.
  public static final String NAME = "backup.meta";

  /// A range that was read from one snapshot of one Region.
  ///
  /// @param position that of the snapshot
  /// @param rawPairs how many of the records are raw
  public record Segment(KeyRange range, Position position, long rawPairs, List<FileRef> files) {}

  /// A keyspace definition of API V2.
  public record Keyspace(int id, String name, String state, Map<String, String> config) {
    public static Keyspace of(KeyspaceMeta meta) {
      return new Keyspace(
          meta.getId(), meta.getName(), meta.getState().name(), new TreeMap<>(meta.getConfigMap()));
    }
  }

  /// Whether a store gives this name to a data file of a full backup.
  public static boolean isDataFile(String name) {
    return name.matches("data/\\d+/\\d+-\\p{XDigit}{16}-\\d+");
  }

  /// The first timestamp that a log backup can restore from this backup. Raw pairs have no
  /// versions, and were read at any time until its end.
  public long earliestPoint() {
    return segments.stream().anyMatch(segment -> segment.rawPairs() > 0) ? finishedTs : backupTs;
  }
}
