package dev.cairn.server;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkedDirectory;
import dev.cairn.base.format.MarkerFormat;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// A store's data directory, locked for this process. Its marker file `CAIRN` records the owner:
///
/// ```
/// kind=store
/// version=1 | 2           see MarkerFormat
/// format-level=<decimal>  from level 2 on
/// raw=V1 | V1TTL | V2     raw data format; V1 if missing
/// cluster=<decimal>       once they are known
/// store=<decimal>
/// ```
///
/// A directory with a marker of another kind, or with files but no marker, is rejected and left
/// untouched.
final class DataDir implements MarkedDirectory, AutoCloseable {
  private static final String MARKER = "CAIRN";
  private static final String KIND = "store";
  private static final int FIRST_VERSION = 1;
  private static final String RAW = "raw";

  /// Entries that an empty directory may contain: the lock, a half-written marker and a mount
  /// point's `lost+found`.
  private static final List<String> IGNORED_ENTRIES =
      List.of("LOCK.cairn", MARKER + ".new", "lost+found");

  private final Disk disk;
  private final Path path;
  private final LineFile marker;
  private final Disk.Lock lock;
  private final MarkerFormat format;
  private volatile FormatLevel markedLevel = FormatLevel.LEVEL_1;

  private DataDir(Disk disk, Path path, Disk.Lock lock) {
    this.disk = disk;
    this.path = path;
    this.marker = new LineFile(disk, path, MARKER);
    this.lock = lock;
    this.format = new MarkerFormat(path, FIRST_VERSION);
  }

  /// Locks the directory, creating it if it is missing. Throws [CairnException] with
  /// DATA_DIR_IN_USE, DATA_DIR_FOREIGN, DATA_VERSION_UNKNOWN or DISK_FAILED.
  static DataDir open(Disk disk, Path path) {
    try {
      disk.createDirectories(path);
      var directory = new DataDir(disk, path, disk.lock(path));
      boolean checked = false;
      try {
        directory.check();
        checked = true;
      } finally {
        if (!checked) {
          directory.lock.close();
        }
      }
      return directory;
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  private void check() throws IOException {
    if (!marker.exists()) {
      for (String name : disk.list(path)) {
        if (!IGNORED_ENTRIES.contains(name)) {
          throw new CairnException(
              ErrorCode.DATA_DIR_FOREIGN,
              "data directory "
                  + path
                  + " contains '"
                  + name
                  + "' but no CAIRN marker file; use an empty directory");
        }
      }
      marker.write(Map.of("kind", KIND, "version", Integer.toString(FIRST_VERSION)));
      return;
    }
    var lines = marker.read();
    if (!KIND.equals(lines.get("kind"))) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "data directory "
              + path
              + " does not belong to a store: its CAIRN file contains "
              + lines);
    }
    markedLevel = format.parse(lines);
  }

  /// Records the raw format. Rejects a change of format if there is data; `holdsData` is called
  /// only on a change.
  synchronized void checkRawFormat(RawFormat configured, BooleanSupplier holdsData) {
    try {
      String stored = marker.read().getOrDefault(RAW, RawFormat.V1.toString());
      if (stored.equals(configured.toString())) {
        return;
      }
      if (holdsData.getAsBoolean()) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "data directory "
                + path
                + " contains data in format "
                + describeFormat(stored)
                + ", but [storage] is set to "
                + describeFormat(configured.toString())
                + "; restore the setting, or load the data into a new cluster");
      }
      marker.amend(Map.of(RAW, configured.toString()));
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  private static String describeFormat(String format) {
    return switch (format) {
      case "V1" -> "V1 (api-version = 1, enable-ttl = false)";
      case "V1TTL" -> "V1TTL (api-version = 1, enable-ttl = true)";
      case "V2" -> "V2 (api-version = 2, enable-ttl = true)";
      default -> format;
    };
  }

  /// The cluster and the store that a directory is marked for; both 0 for a new one.
  record Owner(long cluster, long store) {}

  Owner owner() {
    try {
      var lines = marker.read();
      return new Owner(
          Long.parseUnsignedLong(lines.getOrDefault("cluster", "0")),
          Long.parseUnsignedLong(lines.getOrDefault("store", "0")));
    } catch (NumberFormatException e) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT, marker.path() + " has an invalid cluster or store id", e);
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  /// Whether the data is in API V2.
  boolean hasKeyspaces() throws IOException {
    return RawFormat.V2.toString().equals(marker.read().get(RAW));
  }

  /// Rejects a directory that belongs to another cluster.
  void checkCluster(long cluster) {
    try {
      String marked = marker.read().get("cluster");
      if (marked != null && !marked.equals(Long.toUnsignedString(cluster))) {
        throw new CairnException(
            ErrorCode.CLUSTER_MISMATCH,
            "data directory "
                + path
                + " belongs to cluster "
                + marked
                + ", but PD serves cluster "
                + Long.toUnsignedString(cluster));
      }
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  /// Records the cluster id and store id. Rejects a directory that is marked for another store.
  synchronized void claim(long cluster, long store) {
    checkCluster(cluster);
    try {
      String marked = marker.read().get("store");
      if (marked != null && !marked.equals(Long.toUnsignedString(store))) {
        throw new CairnException(
            ErrorCode.DATA_DIR_FOREIGN,
            "data directory "
                + path
                + " is marked for store "
                + marked
                + ", but contains the data of store "
                + Long.toUnsignedString(store));
      }
      if (marked == null) {
        marker.amend(
            Map.of(
                "cluster", Long.toUnsignedString(cluster), "store", Long.toUnsignedString(store)));
      }
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  @Override
  public FormatLevel markedLevel() {
    return markedLevel;
  }

  @Override
  public synchronized void mark(FormatLevel level) {
    if (markedLevel.includes(level)) {
      return;
    }
    try {
      marker.amend(format.lines(level));
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
    markedLevel = level;
  }

  static CairnException diskFailure(Path path, IOException e) {
    return new CairnException(
        ErrorCode.DISK_FAILED, "data directory " + path + ": " + e.getMessage(), e);
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }
}
