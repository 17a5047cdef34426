package dev.cairn.engine.rocks;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// A blob file as RocksDB accounts for it. A value is garbage once a compaction has dropped the
/// reference to it.
record BlobFile(long number, long values, long bytes, long garbageValues, long garbageBytes) {
  static final String SUFFIX = ".blob";

  /// Stands for the file in RocksDB's errors about blobs, most of which name none.
  static final String UNKNOWN_NAME = "unknown" + SUFFIX;

  private static final Pattern LINE =
      Pattern.compile(
          "(?m)^blob_file_number: (\\d+) total_blob_count: (\\d+) total_blob_bytes: (\\d+) .*"
              + " garbage_blob_count: (\\d+) garbage_blob_bytes: (\\d+)");

  /// The files of a column family, oldest first. The Java API has them only as text.
  static List<BlobFile> listOf(RocksDB db, ColumnFamilyHandle family) throws RocksDBException {
    if (db.getLongProperty(family, "rocksdb.num-blob-files") == 0) {
      return List.of();
    }
    return LINE.matcher(db.getProperty(family, "rocksdb.sstables"))
        .results()
        .map(line ->
            new BlobFile(
                Long.parseLong(line.group(1)),
                Long.parseLong(line.group(2)),
                Long.parseLong(line.group(3)),
                Long.parseLong(line.group(4)),
                Long.parseLong(line.group(5))))
        .toList();
  }

  String name() {
    return String.format(Locale.ROOT, "%06d%s", number, SUFFIX);
  }

  long liveBytes() {
    return bytes - garbageBytes;
  }
}
