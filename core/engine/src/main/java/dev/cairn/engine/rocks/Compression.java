package dev.cairn.engine.rocks;

import java.util.Arrays;
import java.util.Locale;
import org.rocksdb.CompressionType;

/// A compression algorithm for the blocks of an SST file.
public enum Compression {
  NO(CompressionType.NO_COMPRESSION),
  SNAPPY(CompressionType.SNAPPY_COMPRESSION),
  ZLIB(CompressionType.ZLIB_COMPRESSION),
  BZIP2(CompressionType.BZLIB2_COMPRESSION),
  LZ4(CompressionType.LZ4_COMPRESSION),
  LZ4HC(CompressionType.LZ4HC_COMPRESSION),
  ZSTD(CompressionType.ZSTD_COMPRESSION);

  private final CompressionType type;

  Compression(CompressionType type) {
    this.type = type;
  }

  /// The algorithm with this name, in any case. Throws [IllegalArgumentException].
  public static Compression named(String name) {
    for (var compression : values()) {
      if (compression.name().equalsIgnoreCase(name)) {
        return compression;
      }
    }
    throw new IllegalArgumentException(
        "compression \""
            + name
            + "\" is not one of "
            + Arrays.toString(values()).toLowerCase(Locale.ROOT));
  }

  CompressionType type() {
    return type;
  }
}
