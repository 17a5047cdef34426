package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.SstWriter;
import java.nio.file.Path;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompressionOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes an SST file that every version of TiKV can read: table format 2 with CRC-32C. The caller
/// deletes the file, also after a failure. Not thread-safe.
public final class BackupSstWriter implements SstWriter {
  private static final int FORMAT_VERSION = 2;
  private static final int BLOCK_BYTES = 64 << 10;

  private final Path file;
  private final RocksErrorMapper failures;
  private final Options options;
  private final CompressionOptions compressionOptions;
  private final EnvOptions environment;
  private final SstFileWriter writer;

  /// @param disk decides whether the local file is encrypted
  /// @param level the compression level; 0 for the algorithm's default
  public BackupSstWriter(Disk disk, Path file, Compression compression, int level) {
    this.file = file;
    failures = new RocksErrorMapper(file);
    // This loads the native library, which the other option classes need.
    options = RocksFiles.of(disk, file).newOptions();
    compressionOptions = new CompressionOptions();
    if (level != 0) {
      compressionOptions.setLevel(level);
    }
    options
        .setCompressionType(compression.type())
        .setCompressionOptions(compressionOptions)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setNoBlockCache(true)
                .setFormatVersion(FORMAT_VERSION)
                .setChecksumType(ChecksumType.kCRC32c)
                .setBlockSize(BLOCK_BYTES));
    environment = new EnvOptions();
    writer = new SstFileWriter(environment, options);
    try {
      writer.open(file.toString());
    } catch (RocksDBException e) {
      close();
      throw failures.of("create a backup file", e);
    }
  }

  @Override
  public void put(byte[] key, byte[] value) {
    try {
      writer.put(key, value);
    } catch (RocksDBException e) {
      throw failures.of("write a pair", e);
    }
  }

  @Override
  public long sizeBytes() {
    try {
      return writer.fileSize();
    } catch (RocksDBException e) {
      throw failures.of("read the size of " + file.getFileName(), e);
    }
  }

  @Override
  public void finish() {
    try {
      writer.finish();
    } catch (RocksDBException e) {
      throw failures.of("finish a backup file", e);
    }
  }

  @Override
  public void close() {
    writer.close();
    environment.close();
    options.close();
    compressionOptions.close();
  }
}
