package dev.cairn.engine.rocks;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.Engine;
import dev.cairn.engine.SstWriter;
import java.nio.file.Path;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompressionType;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes SST files that other stores and other RocksDB readers can ingest. Not thread-safe.
final class RocksSstWriter implements SstWriter {
  /// With XXH3 checksums, readable by RocksDB 6.27 and later. CRC-32C is several times slower in
  /// RocksDB's portable build.
  private static final int FORMAT_VERSION = 5;

  private final Path file;
  private final RocksErrorMapper failures;
  private final BloomFilter bloom = new BloomFilter(NativeOptions.BLOOM_BITS_PER_KEY, false);

  /// Writing a whole file out at its end would delay the fdatasync of the Raft log.
  private final EnvOptions environment = new EnvOptions().setBytesPerSync(1 << 20);

  private final Options options;
  private final SstFileWriter writer;

  RocksSstWriter(RocksFiles files, Path file, RocksErrorMapper failures) {
    this.file = file;
    this.failures = failures;
    options =
        files
            .newOptions()
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setTableFormatConfig(
                NativeOptions.partition(new BlockBasedTableConfig())
                    .setNoBlockCache(true)
                    .setFormatVersion(FORMAT_VERSION)
                    .setChecksumType(ChecksumType.kXXH3)
                    .setBlockSize(NativeOptions.BLOCK_BYTES)
                    .setFilterPolicy(bloom));
    writer = new SstFileWriter(environment, options);
    try {
      writer.open(file.toString());
    } catch (RocksDBException e) {
      close();
      throw failures.of("create " + file, e);
    }
  }

  @Override
  public void put(byte[] key, byte[] value) {
    Engine.checkKey(key);
    try {
      writer.put(key, value);
    } catch (RocksDBException e) {
      throw failures.of("write to " + file, e);
    }
  }

  @Override
  public long sizeBytes() {
    try {
      return writer.fileSize();
    } catch (RocksDBException e) {
      throw failures.of("read the size of " + file, e);
    }
  }

  @Override
  public void finish() {
    try {
      writer.finish();
    } catch (RocksDBException e) {
      throw failures.of("finish " + file, e);
    }
    Invariant.check(sizeBytes() > 0, () -> file + " is empty");
  }

  @Override
  public void close() {
    writer.close();
    options.close();
    environment.close();
    bloom.close();
  }
}
