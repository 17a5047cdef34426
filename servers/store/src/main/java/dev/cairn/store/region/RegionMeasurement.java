package dev.cairn.store.region;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The size and the buckets of a Region, with what they were derived from. A saved one is only a
/// hint.
///
/// ```
/// measurement = version(1) stored(8) bucket-size(8) bytes(8) keys(8) versions(8) start end bucket*
/// start, end, bucket = length(4) key
/// ```
///
/// Numbers are big-endian. It is a value of the engine, whose checksums cover it.
///
/// @param storedBytes see [RegionSize#storedBytes]
/// @param bucketBytes the target size of a bucket
public record RegionMeasurement(
    KeyRange range, long storedBytes, long bucketBytes, RegionSize size, List<Key> buckets) {
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 1 + 5 * Long.BYTES;

  /// It becomes durable with the engine's next flush.
  public void save(Engine engine, long region) {
    try (var batch = engine.batch()) {
      batch.put(ColumnFamily.RAFT, LocalKeys.measurement(region), encode());
      engine.write(batch);
    }
  }

  /// Null if none is saved, or none that this release can read.
  public static @Nullable RegionMeasurement load(Engine engine, long region) {
    byte[] saved = engine.get(ColumnFamily.RAFT, LocalKeys.measurement(region));
    try {
      return saved == null ? null : decode(saved);
    } catch (CairnException | IllegalArgumentException _) {
      return null;
    }
  }

  private byte[] encode() {
    var keys = new ArrayList<>(List.of(range.start(), range.end()));
    keys.addAll(buckets);
    int keyBytes = keys.stream().mapToInt(key -> Integer.BYTES + key.length()).sum();
    var out = ByteBuffer.allocate(HEADER_BYTES + keyBytes);
    out.put(VERSION).putLong(storedBytes).putLong(bucketBytes);
    out.putLong(size.bytes()).putLong(size.keys()).putLong(size.versions());
    keys.forEach(key -> out.putInt(key.length()).put(key.bytes()));
    return out.array();
  }

  private static RegionMeasurement decode(byte[] saved) {
    var in = new FieldReader("measurement of a Region", saved);
    if (in.readByte() != VERSION) {
      throw in.corrupt("its version is unknown");
    }
    long storedBytes = in.readLong();
    long bucketBytes = in.readLong();
    var size = new RegionSize(in.readLong(), in.readLong(), in.readLong());
    var range = new KeyRange(Key.of(in.readBytes()), Key.of(in.readBytes()));
    var buckets = new ArrayList<Key>();
    while (in.hasRemaining()) {
      buckets.add(Key.of(in.readBytes()));
    }
    return new RegionMeasurement(range, storedBytes, bucketBytes, size, buckets);
  }
}
