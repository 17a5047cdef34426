package dev.cairn.store.inspect;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.base.bytes.Crc64;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.RegionCursors;

/// The checksum of a peer's data at one log index. A mismatch between replicas means that one is
/// corrupt.
///
/// @param at the last applied entry
/// @param epoch the Region's epoch at that entry
/// @param crc64 the XOR over all stored pairs of the CRC-64 of column family name, key and value
/// @param pairs the number of key-value pairs
/// @param bytes the total size of keys and values
public record RegionChecksum(ApplyState at, Epoch epoch, long crc64, long pairs, long bytes) {
  /// Scans all of the Region's data, which is applied up to `at`.
  static RegionChecksum compute(RegionCursors cursors, Region region, ApplyState at) {
    long crc64 = 0;
    long pairs = 0;
    long bytes = 0;
    for (var family : RegionCursors.FAMILIES) {
      byte[] name = family.familyName().getBytes(US_ASCII);
      var cursor = cursors.of(family);
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        byte[] key = cursor.key();
        byte[] value = cursor.value();
        var pair = new Crc64();
        pair.update(name);
        pair.update(key);
        pair.update(value);
        crc64 ^= pair.value();
        pairs++;
        bytes += (long) key.length - 1 + value.length;
      }
    }
    return new RegionChecksum(at, region.epoch(), crc64, pairs, bytes);
  }
}
