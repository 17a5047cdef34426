package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Crc32c;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CorruptionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Where the bytes of a blob file lie in the key space.
///
/// ```
/// encoded = (length(4) key)* crc32c(4); the range's start and end, then the samples
/// ```
///
/// @param range contains all keys of the file
/// @param samples the keys at evenly spaced offsets
record BlobKeys(KeyRange range, List<Key> samples) {
  /// For a file that was damaged before it was first read.
  static final BlobKeys UNKNOWN = new BlobKeys(KeyRange.ALL, List.of());

  private static final int SAMPLES = 32;
  private static final double GOLDEN_RATIO = 1.618033988749895;

  static BlobKeys read(Disk disk, Path directory, BlobFile file) throws IOException {
    try (var reader = BlobFileReader.open(disk, directory, file)) {
      if (!reader.next()) {
        return UNKNOWN;
      }
      reader.verifyRecord();
      var first = reader.key();
      // Differs between files, or those with similar keys would all miss the same Regions.
      double phase = (file.number() * GOLDEN_RATIO) % 1;
      var samples = new ArrayList<Key>();
      do {
        while ((samples.size() + phase) * file.bytes() / SAMPLES < reader.passedBytes()) {
          samples.add(reader.key());
        }
      } while (reader.next());
      reader.verifyRecord();
      return new BlobKeys(new KeyRange(first, reader.key().next()), List.copyOf(samples));
    } catch (NoSuchFileException | CorruptionException _) {
      // The scrub reports it, unless a compaction has just deleted the file.
      return UNKNOWN;
    }
  }

  /// The share of the file's bytes that lies in `part`.
  double shareOf(KeyRange part) {
    return range.overlaps(part)
        ? (double) samples.stream().filter(part::contains).count() / SAMPLES
        : 0;
  }

  byte[] encode() {
    var keys = Stream.concat(Stream.of(range.start(), range.end()), samples.stream()).toList();
    int length = keys.stream().mapToInt(key -> Integer.BYTES + key.length()).sum();
    var out = ByteBuffer.allocate(length + Integer.BYTES);
    keys.forEach(key -> out.putInt(key.length()).put(key.bytes()));
    return out.putInt(Crc32c.of(out.array(), 0, length)).array();
  }

  /// Returns null if the bytes are damaged.
  static @Nullable BlobKeys decode(byte[] encoded) {
    int length = encoded.length - Integer.BYTES;
    var in = ByteBuffer.wrap(encoded);
    if (length <= 0 || in.getInt(length) != Crc32c.of(encoded, 0, length)) {
      return null;
    }
    var keys = new ArrayList<Key>();
    while (in.position() < length) {
      byte[] key = new byte[in.getInt()];
      in.get(key);
      keys.add(Key.of(key));
    }
    return new BlobKeys(
        new KeyRange(keys.get(0), keys.get(1)), List.copyOf(keys.subList(2, keys.size())));
  }
}
