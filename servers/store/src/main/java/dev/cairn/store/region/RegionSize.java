package dev.cairn.store.region;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.store.config.CoprocessorSettings;
import java.util.ArrayList;
import java.util.List;

/// The approximate size of a Region.
///
/// @param bytes the size before compression
/// @param keys the number of key-value pairs
/// @param versions the number of transactional write records. As in TiKV, the key limits of a
///   Region count only these, so raw data is split by size alone
public record RegionSize(long bytes, long keys, long versions) {
  private static final int SAMPLED_PAIRS = 128;
  private static final int SAMPLED_POSITIONS = 4;
  private static final int BUCKETS_MAX = 1024;

  /// Estimates a range's size with a few seeks, however large it is. The key count is the size
  /// divided by the mean size of sampled pairs.
  public static RegionSize measure(Engine engine, KeyRange range) {
    var data = DataKeys.encode(range);
    var writes = engine.splitKeys(ColumnFamily.WRITE, data, SAMPLED_POSITIONS);
    var values = engine.splitKeys(ColumnFamily.DEFAULT, data, SAMPLED_POSITIONS);
    long writeBytes = uncompressedSize(engine, ColumnFamily.WRITE, data, writes);
    long valueBytes = uncompressedSize(engine, ColumnFamily.DEFAULT, data, values);
    long bytes = valueBytes + writeBytes;
    long versions = estimatePairs(engine, ColumnFamily.WRITE, data, writes, writeBytes);
    long keys =
        writeBytes > valueBytes
            ? Math.round((double) versions * bytes / writeBytes)
            : estimatePairs(engine, ColumnFamily.DEFAULT, data, values, bytes);
    return new RegionSize(bytes, keys, versions);
  }

  /// Whether only the number of versions requires a split.
  public boolean isSplitByVersions(CoprocessorSettings limits) {
    return bytes < limits.maxBytes() && versions >= limits.maxKeys();
  }

  /// The number of parts to split a Region of this size into; 1 for no split.
  public int parts(CoprocessorSettings limits) {
    if (bytes < limits.maxBytes() && versions < limits.maxKeys()) {
      return 1;
    }
    long wanted =
        Math.max(
            Math.ceilDiv(bytes, limits.regionSplitSize().bytes()),
            Math.ceilDiv(versions, limits.regionSplitKeys()));
    return (int) Math.min(Math.max(2, wanted), limits.batchSplitLimit() + 1L);
  }

  private static long uncompressedSize(
      Engine engine, ColumnFamily family, KeyRange data, List<byte[]> positions) {
    return Math.round(
        engine.approximateSize(family, data) * engine.compressionRatio(family, data, positions));
  }

  /// What the range takes after compression. It reads no pairs.
  public static long storedBytes(Engine engine, KeyRange range) {
    var data = DataKeys.encode(range);
    return engine.approximateSize(ColumnFamily.DEFAULT, data)
        + engine.approximateSize(ColumnFamily.WRITE, data);
  }

  /// This size, scaled down to the given [#storedBytes].
  public RegionSize compressed(long stored) {
    double share = stored >= bytes ? 1 : (double) stored / bytes;
    return new RegionSize(
        Math.min(stored, bytes), Math.round(keys * share), Math.round(versions * share));
  }

  private static long estimatePairs(
      Engine engine, ColumnFamily family, KeyRange data, List<byte[]> positions, long bytes) {
    long pairs = 0;
    long sampledBytes = 0;

    try (var cursor = engine.cursor(family, data)) {
      boolean more = cursor.seekToFirst();
      for (int position = 0; position <= positions.size(); position++) {
        for (int i = 0; i < SAMPLED_PAIRS && more; i++) {
          pairs++;
          sampledBytes += cursor.key().length + cursor.valueLength();
          more = cursor.next();
        }
        if (!more && position == 0) {
          return pairs;
        }
        more = position < positions.size() && cursor.seek(positions.get(position));
      }
    }
    return sampledBytes == 0 ? 0 : Math.max(pairs, bytes * pairs / sampledBytes);
  }

  /// The larger data column family. Short transactional values are inlined in write records, which
  /// can leave `default` empty.
  private static ColumnFamily largestFamily(Engine engine, KeyRange data) {
    return engine.approximateSize(ColumnFamily.WRITE, data)
            > engine.approximateSize(ColumnFamily.DEFAULT, data)
        ? ColumnFamily.WRITE
        : ColumnFamily.DEFAULT;
  }

  /// Keys that split a range into up to `parts` parts of roughly the same size, never between two
  /// versions of a transactional key. Each is decodable or comes with its guards ([RegionBounds]).
  public static List<Key> splitKeys(Engine engine, KeyRange range, int parts) {
    return splitKeys(engine, largestFamily(engine, DataKeys.encode(range)), range, parts);
  }

  /// The same, for parts with roughly the same amount of data in one column family.
  public static List<Key> splitKeys(Engine engine, ColumnFamily family, KeyRange range, int parts) {
    var exact = quantiles(engine, family, range, parts);
    if (exact.stream().allMatch(RegionBounds::isDecodable)) {
      return exact;
    }
    var steps = quantiles(engine, family, range, parts * RegionBounds.STEPS_PER_PART);
    var first = firstKey(engine, family, range);
    var splitKeys = new ArrayList<Key>();
    for (int part = 1; part < parts && !steps.isEmpty(); part++) {
      int at = Math.max(0, part * (steps.size() + 1) / parts - 1);
      var low = at == 0 ? first : steps.get(at - 1);
      var high = steps.get(Math.min(at + 1, steps.size() - 1));
      splitKeys.add(RegionBounds.near(steps.get(at), low, high));
    }
    return RegionBounds.withGuards(splitKeys, range);
  }

  private static List<Key> quantiles(
      Engine engine, ColumnFamily family, KeyRange range, int parts) {
    var data = DataKeys.encode(range);
    return engine.splitKeys(family, data, parts).stream()
        .map(key -> Key.of(MemComparable.withoutWhatFollows(DataKeys.decode(key))))
        .filter(key -> key.compareTo(range.start()) > 0)
        .distinct()
        .toList();
  }

  private static Key firstKey(Engine engine, ColumnFamily family, KeyRange range) {
    var data = DataKeys.encode(range);
    try (var cursor = engine.cursor(family, data)) {
      return cursor.seekToFirst() ? Key.of(DataKeys.decode(cursor.key())) : range.start();
    }
  }

  /// The bounds of a range's buckets of about `bucketBytes` each, including the range's ends. Empty
  /// if it is too small for two buckets, or if `bucketBytes` is 0.
  public static List<Key> buckets(
      Engine engine, KeyRange range, RegionSize size, long bucketBytes) {
    if (bucketBytes == 0 || size.bytes() < 2 * bucketBytes) {
      return List.of();
    }
    int parts = (int) Math.min(BUCKETS_MAX, size.bytes() / bucketBytes);
    var keys = new ArrayList<Key>();
    keys.add(range.start());
    // A client that decodes a Region's bounds also decodes its bucket keys.
    boolean decodable = RegionBounds.isDecodable(range);
    quantiles(engine, largestFamily(engine, DataKeys.encode(range)), range, parts).stream()
        .map(key -> decodable ? RegionBounds.ceiling(key) : key)
        .filter(range::contains)
        .distinct()
        .forEach(keys::add);
    keys.add(range.end());
    return keys.size() > 2 ? keys : List.of();
  }
}
