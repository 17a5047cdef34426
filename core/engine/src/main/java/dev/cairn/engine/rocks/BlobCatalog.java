package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The blob files of the column family `default`, with their keys. RocksDB knows neither a blob
/// file's key range nor the blob bytes of a range.
///
/// The keys are cached in the subdirectory `blob-keys`, so that a start need not read every blob
/// file, and the range of a lost file is known. A missing or damaged cache file is rebuilt.
///
/// Thread-safe. Calls may block on the disk.
final class BlobCatalog {
  private static final Logger log = LoggerFactory.getLogger(BlobCatalog.class);

  /// A file and its keys.
  record Entry(BlobFile file, BlobKeys keys) {}

  private final Disk disk;

  private final Path directory;
  private final Path cache;
  private final RocksDB db;
  private final ColumnFamilyHandle family;
  private final RocksErrorMapper errors;

  // Guarded by this.
  private long version = -1;
  private List<Entry> entries = List.of();

  BlobCatalog(
      Disk disk, Path directory, RocksDB db, ColumnFamilyHandle family, RocksErrorMapper errors) {
    this.disk = disk;
    this.directory = directory;
    this.cache = directory.resolve("blob-keys");
    this.db = db;
    this.family = family;
    this.errors = errors;
  }

  /// The current files, oldest first.
  synchronized List<Entry> entries() {
    try {
      long current = db.getLongProperty(family, "rocksdb.current-super-version-number");
      if (current != version) {
        refresh();
        version = current;
      }
      return entries;
    } catch (RocksDBException e) {
      throw errors.of("list the blob files", e);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  @Nullable BlobFile find(String name) {
    return entries().stream()
        .map(Entry::file)
        .filter(file -> file.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  /// Estimates the live bytes in a range, as if each file's garbage were spread evenly.
  long bytesIn(KeyRange range) {
    return (long)
        entries().stream()
            .mapToDouble(entry -> entry.keys().shareOf(range) * entry.file().liveBytes())
            .sum();
  }

  /// Returns what is wrong with a file, or null if it is intact or no longer part of the engine.
  @Nullable String findCorruption(String name) {
    var file = find(name);
    try {
      return file == null ? null : BlobFileReader.findCorruption(disk, directory, file);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void refresh() throws RocksDBException, IOException {
    var known = new HashMap<Long, BlobKeys>();
    entries.forEach(entry -> known.put(entry.file().number(), entry.keys()));
    var current = new ArrayList<Entry>();
    for (var file : BlobFile.listOf(db, family)) {
      var keys = known.remove(file.number());
      current.add(new Entry(file, keys == null ? load(file) : keys));
    }
    entries = List.copyOf(current);
    if (version < 0 || !known.isEmpty()) {
      pruneCache();
    }
  }

  private BlobKeys load(BlobFile file) throws IOException {
    var path = cachePath(file);
    var cached = disk.exists(path) ? BlobKeys.decode(WholeFiles.read(disk, path)) : null;
    if (cached != null) {
      return cached;
    }
    var keys = BlobKeys.read(disk, directory, file);
    if (!keys.equals(BlobKeys.UNKNOWN)) {
      try {
        disk.createDirectories(cache);
        WholeFiles.write(disk, path, keys.encode());
      } catch (IOException e) {
        log.atWarn()
            .addKeyValue("file", path)
            .addKeyValue("cause", e.getMessage())
            .log("cannot cache the keys of a blob file; the next start reads them again");
      }
    }
    return keys;
  }

  private void pruneCache() throws IOException {
    var needed = entries.stream().map(entry -> cachePath(entry.file())).collect(Collectors.toSet());
    for (var name : disk.list(cache)) {
      if (name.endsWith(".keys") && !needed.contains(cache.resolve(name))) {
        disk.delete(cache.resolve(name));
      }
    }
  }

  private Path cachePath(BlobFile file) {
    return cache.resolve(file.name() + ".keys");
  }

  private CairnException failure(IOException cause) {
    return new CairnException(
        ErrorCode.DISK_FAILED,
        "cannot read the blob files in " + directory + ": " + cause.getMessage(),
        cause);
  }
}
