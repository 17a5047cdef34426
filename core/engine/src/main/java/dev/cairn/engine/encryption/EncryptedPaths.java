package dev.cairn.engine.encryption;

import dev.cairn.base.env.Disk;
import dev.cairn.engine.cipher.FileCipher;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The files of a server that can hold keys or values. The rest of a data directory stays readable,
/// because operators also keep logs and certificates there.
///
/// @param engine RocksDB's directory
/// @param raftLog the Raft log's directory, which may also have other files
/// @param others the names of further files and directories in `dataDir`
public record EncryptedPaths(Path dataDir, Path engine, Path raftLog, List<String> others) {
  /// RocksDB writes its lock and log without its Env. The store's disk probe overwrites its file.
  private static final Pattern PLAINTEXT_IN_ENGINE =
      Pattern.compile("\\.disk-probe|LOCK|LOG|LOG\\.old\\.\\d+");

  /// A file that is not empty.
  ///
  /// @param keyId empty if it has no intact encryption header
  record StoredFile(Path path, long bytes, OptionalLong keyId) {}

  public EncryptedPaths {
    dataDir = dataDir.toAbsolutePath();
    engine = engine.toAbsolutePath();
    raftLog = raftLog.toAbsolutePath();
    others = List.copyOf(others);
  }

  boolean contains(Path file) {
    var path = file.toAbsolutePath();
    var name = String.valueOf(path.getFileName());
    if (raftLog.equals(path.getParent()) && SegmentRaftLog.isLogFile(name)) {
      return true;
    }
    if (path.startsWith(engine)) {
      return !PLAINTEXT_IN_ENGINE.matcher(name).matches();
    }
    return others.stream().map(dataDir::resolve).anyMatch(path::startsWith);
  }

  /// Reads the header of every file. On a running server it can miss a file that is being moved.
  ///
  /// @param stored the disk without decryption
  List<StoredFile> list(Disk stored) throws IOException {
    var found = new TreeMap<Path, StoredFile>();
    collect(stored, engine, found);
    for (var name : stored.list(raftLog)) {
      collect(stored, raftLog.resolve(name), found);
    }
    for (var name : others) {
      collect(stored, dataDir.resolve(name), found);
    }
    return List.copyOf(found.values());
  }

  private void collect(Disk stored, Path path, Map<Path, StoredFile> found) throws IOException {
    if (!contains(path) || path.endsWith("lost+found")) {
      return;
    }
    try {
      for (var name : stored.list(path)) {
        collect(stored, path.resolve(name), found);
      }
    } catch (NotDirectoryException _) {
      describe(stored, path).ifPresent(file -> found.put(path, file));
    }
  }

  static Optional<StoredFile> describe(Disk stored, Path path) throws IOException {
    try (var file = stored.openForRead(path)) {
      long bytes = file.size();
      return bytes == 0
          ? Optional.empty()
          : Optional.of(new StoredFile(path, bytes, FileCipher.keyId(FileCipher.readHeader(file))));
    } catch (NoSuchFileException deletedMeanwhile) {
      return Optional.empty();
    }
  }
}
