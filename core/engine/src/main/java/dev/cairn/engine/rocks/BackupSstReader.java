package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.TableProperties;

/// Reads an SST file of a TiKV backup, which has only puts, in bytewise order. It starts before the
/// first pair, and verifies each block that it reads.
///
/// The methods throw [InvalidSstException] if the content is at fault, and another [CairnException]
/// if the disk is. Not thread-safe.
public final class BackupSstReader extends SortedPairs {
  private static final String BYTEWISE = "leveldb.BytewiseComparator";

  private final Properties properties;

  /// What a file records about itself.
  ///
  /// @param pairBytes the size of all keys and values before compression
  /// @param collectors the names of the property collectors of the program that wrote it
  public record Properties(long pairs, long pairBytes, List<String> collectors) {
    /// Whether TiKV wrote the file with the options of one of its column families. Only then does
    /// the absence of a collector say anything.
    public boolean hasTikvCollectors() {
      return collectors.stream().anyMatch(name -> name.startsWith("tikv."));
    }

    /// Whether the file is from the `default` family of a TiKV with API V1 and TTL.
    public boolean hasTtlCollector() {
      return collectors.contains("tikv.ttl-properties-collector");
    }
  }

  private BackupSstReader(RocksFiles files, Path file) {
    super(
        files.newOptions().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true)),
        file,
        cause -> failure(file, cause));
    try {
      properties = checked(reader.getTableProperties());
    } catch (RocksDBException e) {
      close();
      throw failures.apply(e);
    } catch (InvalidSstException e) {
      close();
      throw e;
    }
  }

  /// Opens a local file. It must have block checksums, and no deletions or merges.
  public static BackupSstReader open(Disk disk, Path file) {
    try (var content = disk.openForRead(file)) {
      SstFooter.check(content);
    } catch (IOException e) {
      throw new CairnException(ErrorCode.DISK_FAILED, "cannot read " + file + ": " + e, e);
    }
    return new BackupSstReader(RocksFiles.of(disk, file), file);
  }

  private static Properties checked(TableProperties table) {
    if (!BYTEWISE.equals(table.getComparatorName())) {
      throw new InvalidSstException("its keys are not in bytewise order", null);
    }
    if (table.getNumDeletions() + table.getNumMergeOperands() + table.getNumRangeDeletions() != 0) {
      throw new InvalidSstException(
          "it has deletions, range deletions or merges, and a backup file has only puts", null);
    }
    var names = Objects.requireNonNullElse(table.getPropertyCollectorsNames(), "");
    var list = names.replaceAll("[\\[\\]]", "");
    // RocksDB counts eight bytes of its own in each key.
    long keyBytes = table.getRawKeySize() - Long.BYTES * table.getNumEntries();
    return new Properties(
        table.getNumEntries(),
        keyBytes + table.getRawValueSize(),
        list.isEmpty() ? List.of() : List.of(list.split(",", -1)));
  }

  public Properties properties() {
    return properties;
  }

  /// Verifies the checksums of all blocks, without decompressing the data.
  public void verifyChecksums() {
    try {
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      throw failures.apply(e);
    }
  }

  /// Moves to the first pair at or after `key`. Returns false if there is none.
  public boolean seek(byte[] key) {
    started = true;
    pairs.seek(key);
    return isValid();
  }

  /// Moves to the last pair at or before `key`, or to the last of all if `key` is null. Returns
  /// false if there is none.
  public boolean seekForPrev(byte @Nullable [] key) {
    started = true;
    if (key == null) {
      pairs.seekToLast();
    } else {
      pairs.seekForPrev(key);
    }
    return isValid();
  }

  /// Moves to the previous pair. The reader must be at a pair.
  public boolean previous() {
    pairs.prev();
    return isValid();
  }

  private static CairnException failure(Path file, RocksDBException cause) {
    var message = String.valueOf(cause.getMessage());
    if (cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.IOError) {
      return new CairnException(
          ErrorCode.DISK_FAILED, "cannot read " + file + ": " + message, cause);
    }
    return new InvalidSstException(
        "it is damaged: " + message.replace(file.toString(), "the file"), cause);
  }
}
