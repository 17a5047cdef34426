package dev.cairn.engine;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.MarkedDirectory;
import dev.cairn.base.format.MarkerFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A server's data directory, locked by this process. Its marker file `CAIRN` names the kind of
/// server and the format; a subclass adds its own lines. A directory with a marker of another kind,
/// or with files but no marker, is rejected and left unchanged.
public abstract class LockedDirectory implements MarkedDirectory, AutoCloseable {
  private static final String MARKER = "CAIRN";

  /// Entries that an empty directory may contain: the lock, a half-written marker and a mount
  /// point's `lost+found`.
  private static final List<String> IGNORED_ENTRIES =
      List.of("LOCK.cairn", MARKER + ".new", "lost+found");

  protected final Path path;
  protected final LineFile marker;
  private final MarkerFormat format;
  private final Disk.Lock lock;
  private volatile FormatLevel markedLevel = FormatLevel.LEVEL_1;

  /// Locks the directory, creating it if it is missing. Throws [CairnException] with
  /// DATA_DIR_IN_USE, DATA_DIR_FOREIGN, DATA_VERSION_UNKNOWN or DISK_FAILED.
  protected LockedDirectory(Disk disk, Path path, String kind, int firstVersion) {
    this.path = path;
    this.marker = new LineFile(disk, path, MARKER);
    this.format = new MarkerFormat(path, firstVersion);
    try {
      disk.createDirectories(path);
      this.lock = disk.lock(path);
      try {
        checkMarker(disk, kind, firstVersion);
        makePrivate(disk, path);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }

  /// Includes the entries, because the directory may be a mount point that belongs to root.
  private static void makePrivate(Disk disk, Path directory) throws IOException {
    disk.makePrivate(directory);
    for (var name : disk.list(directory)) {
      disk.makePrivate(directory.resolve(name));
    }
  }

  private void checkMarker(Disk disk, String kind, int firstVersion) throws IOException {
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
      marker.write(Map.of("kind", kind, "version", Integer.toString(firstVersion)));
      return;
    }
    var lines = marker.read();
    if (!kind.equals(lines.get("kind"))) {
      throw new CairnException(
          ErrorCode.DATA_DIR_FOREIGN,
          "data directory "
              + path
              + " does not belong to a "
              + kind
              + ": its CAIRN file contains "
              + lines);
    }
    markedLevel = format.parse(EncryptionState.PLAINTEXT.applyTo(lines));
  }

  @Override
  public final FormatLevel markedLevel() {
    return markedLevel;
  }

  @Override
  public final synchronized void mark(FormatLevel level) {
    if (markedLevel.includes(level)) {
      return;
    }
    try {
      marker.amend(EncryptionState.of(marker.read()).applyTo(format.lines(level)));
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
    markedLevel = level;
  }

  /// The state that the marker in `path` records; plaintext if there is none.
  public static EncryptionState encryptionState(Disk disk, Path path) throws IOException {
    return EncryptionState.of(new LineFile(disk, path, MARKER).read());
  }

  /// Records the state durably.
  public final synchronized void markEncryption(EncryptionState state) throws IOException {
    marker.write(state.applyTo(marker.read()));
  }

  /// The error for a failed access to the data directory at `path`.
  public static CairnException diskFailure(Path path, IOException e) {
    return new CairnException(
        ErrorCode.DISK_FAILED, "data directory " + path + " cannot be used: " + e, e);
  }

  @Override
  public final void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }
}
