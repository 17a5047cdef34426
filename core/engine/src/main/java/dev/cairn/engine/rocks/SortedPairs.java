package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.SstReader;
import java.nio.file.Path;
import java.util.function.Function;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/// Iterates in order over the pairs of an external SST file, starting before the first. Not
/// thread-safe.
public sealed class SortedPairs implements SstReader permits BackupSstReader {
  final Function<RocksDBException, CairnException> failures;
  final SstFileReader reader;
  final SstFileReaderIterator pairs;
  boolean started;
  private final Options options;
  private final ReadOptions reads;

  /// Takes ownership of `options`.
  SortedPairs(Options options, Path file, Function<RocksDBException, CairnException> failures) {
    this.options = options;
    this.failures = failures;
    reads = new ReadOptions().setFillCache(false);
    reader = new SstFileReader(options);
    try {
      reader.open(file.toString());
      pairs = reader.newIterator(reads);
    } catch (RocksDBException failure) {
      closeReader();
      throw failures.apply(failure);
    }
  }

  /// Opens `file`, which `disk` may encrypt. Throws [dev.cairn.base.error.CorruptionException] if
  /// it is not a valid SST file.
  public static SortedPairs open(Disk disk, Path file) {
    return open(RocksFiles.of(disk, file), file);
  }

  static SortedPairs open(RocksFiles files, Path file) {
    var failures = new RocksErrorMapper(file);
    return new SortedPairs(files.newOptions(), file, cause -> failures.ofExternalFile(file, cause));
  }

  /// Must not be called after a move has returned false.
  @Override
  public boolean next() {
    if (started) {
      pairs.next();
    } else {
      pairs.seekToFirst();
      started = true;
    }
    return isValid();
  }

  final boolean isValid() {
    if (pairs.isValid()) {
      return true;
    }
    try {
      pairs.status();
      return false;
    } catch (RocksDBException failure) {
      throw failures.apply(failure);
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
