package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.SstReader;
import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/// Iterates in order over the pairs of an external SST file, starting before the first. Not
/// thread-safe.
public final class SortedPairs implements SstReader {
  private final Path file;
  private final RocksErrorMapper failures;
  private final Options options;
  private final ReadOptions reads;
  private final SstFileReader reader;
  private final SstFileReaderIterator pairs;
  private boolean started;

  private SortedPairs(RocksFiles files, Path file, RocksErrorMapper failures)
      throws RocksDBException {
    this.file = file;
    this.failures = failures;
    options = files.newOptions();
    reads = new ReadOptions().setFillCache(false);
    reader = new SstFileReader(options);
    try {
      reader.open(file.toString());
      pairs = reader.newIterator(reads);
    } catch (RocksDBException failure) {
      closeReader();
      throw failure;
    }
  }

  /// Opens `file`, which `disk` may encrypt. Throws [dev.cairn.base.error.CorruptionException] if
  /// it is not a valid SST file.
  public static SortedPairs open(Disk disk, Path file) {
    return open(RocksFiles.of(disk, file), file);
  }

  static SortedPairs open(RocksFiles files, Path file) {
    var failures = new RocksErrorMapper(file);
    try {
      return new SortedPairs(files, file, failures);
    } catch (RocksDBException failure) {
      throw failures.ofExternalFile(file, failure);
    }
  }

  @Override
  public boolean next() {
    if (started) {
      pairs.next();
    } else {
      pairs.seekToFirst();
      started = true;
    }
    if (pairs.isValid()) {
      return true;
    }
    try {
      pairs.status();
      return false;
    } catch (RocksDBException failure) {
      throw failures.ofExternalFile(file, failure);
    }
  }

  @Override
  public byte[] key() {
    return pairs.key();
  }

  @Override
  public byte[] value() {
    return pairs.value();
  }

  @Override
  public void close() {
    pairs.close();
    closeReader();
  }

  private void closeReader() {
    reader.close();
    reads.close();
    options.close();
  }
}
