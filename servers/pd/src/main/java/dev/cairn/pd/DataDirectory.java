package dev.cairn.pd;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkedDirectory;
import dev.cairn.base.format.MarkerFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/// PD's data directory, locked by this process. The marker file `CAIRN` identifies it:
///
/// ```
/// kind=pd
/// version=2 | 3           see MarkerFormat
/// format-level=<decimal>  from level 2 on
/// cluster=<decimal>       once the cluster's id is known
/// ```
///
/// A directory with a marker of another kind, or with files but no marker, is rejected and left
/// unchanged.
final class DataDirectory implements MarkedDirectory, AutoCloseable {
  private static final String MARKER = "CAIRN";
  private static final String KIND = "pd";
  private static final int FIRST_VERSION = 2;

  private final Disk disk;
  private final Path path;
  private final LineFile marker;
  private final Disk.Lock lock;
  private final MarkerFormat format;
  private volatile FormatLevel markedLevel = FormatLevel.LEVEL_1;

  private DataDirectory(Disk disk, Path path, Disk.Lock lock) {
    this.disk = disk;
    this.path = path;
    this.marker = new LineFile(disk, path, MARKER);
    this.lock = lock;
    this.format = new MarkerFormat(path, FIRST_VERSION);
  }

  /// Locks the directory, creating it if needed. Throws [CairnException]: DATA_DIR_IN_USE,
  /// DATA_DIR_FOREIGN, DATA_VERSION_UNKNOWN, DISK_FAILED.
  static DataDirectory open(Disk disk, Path path) {
    try {
      disk.createDirectories(path);
      var lock = disk.lock(path);
      var directory = new DataDirectory(disk, path, lock);
      boolean opened = false;
      try {
        directory.checkMarker();
        opened = true;
      } finally {
        if (!opened) {
          lock.close();
        }
      }
      return directory;
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  Path engineDir() {
    return path.resolve("meta");
  }

  Path raftLogDir() {
    return path.resolve("raft");
  }

  /// Holds snapshots that are being sent or received, one subdirectory each.
  Path snapshotDir() {
    return path.resolve("snap");
  }

  /// Records the cluster id in the marker. Throws if the marker names another cluster than this or
  /// `replacedId`, the provisional id that a recovery has replaced.
  synchronized void bindToCluster(long clusterId, long replacedId) {
    try {
      var cluster = Long.toUnsignedString(clusterId);
      var marked = marker.read().getOrDefault("cluster", cluster);
      if (!marked.equals(cluster) && !marked.equals(Long.toUnsignedString(replacedId))) {
        throw new CairnException(
            ErrorCode.DATA_DIR_FOREIGN,
            path
                + " is marked cluster="
                + marked
                + ", but its metadata belongs to cluster="
                + cluster);
      }
      marker.amend(Map.of("cluster", cluster));
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  private void checkMarker() throws IOException {
    if (!marker.exists()) {
      for (String name : disk.list(path)) {
        // Allowed: the lock file, a partly written marker, and a mount point's lost+found.
        if (!name.equals("LOCK.cairn") && !name.startsWith(MARKER) && !name.equals("lost+found")) {
          throw new CairnException(
              ErrorCode.DATA_DIR_FOREIGN,
              "data directory " + path + " contains '" + name + "' but has no PD marker file");
        }
      }
      marker.write(Map.of("kind", KIND, "version", Integer.toString(FIRST_VERSION)));
      return;
    }
    var lines = marker.read();
    if (!KIND.equals(lines.get("kind"))) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "data directory " + path + " is not a PD data directory: its marker is " + lines);
    }
    markedLevel = format.parse(lines);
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

  private static CairnException diskFailure(Path path, IOException e) {
    return new CairnException(
        ErrorCode.DISK_FAILED, "data directory " + path + " cannot be used: " + e, e);
  }
}
