package dev.cairn.pd;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.LockedDirectory;
import dev.cairn.engine.encryption.EncryptedPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// PD's data directory, locked by this process. The marker file `CAIRN` identifies it:
///
/// ```
/// kind=pd
/// version=2 | 3           see MarkerFormat and EncryptionState
/// format-level=<decimal>  from level 2 on
/// cluster=<decimal>       once the cluster's id is known
/// ```
final class DataDirectory extends LockedDirectory {
  private static final String KIND = "pd";
  private static final int FIRST_VERSION = 2;
  private static final String ENGINE = "meta";
  private static final String RAFT_LOG = "raft";
  private static final String SNAPSHOTS = "snap";

  private final Disk disk;

  DataDirectory(Disk disk, Path path) {
    super(disk, path, KIND, FIRST_VERSION);
    this.disk = disk;
  }

  static EncryptedPaths encryptedPaths(Path path) {
    return new EncryptedPaths(
        path, path.resolve(ENGINE), path.resolve(RAFT_LOG), List.of(SNAPSHOTS));
  }

  Path engineDir() {
    return path.resolve(ENGINE);
  }

  Path raftLogDir() {
    return path.resolve(RAFT_LOG);
  }

  /// Holds snapshots that are being sent or received, one subdirectory each.
  Path snapshotDir() {
    return path.resolve(SNAPSHOTS);
  }

  /// Creates the empty directory `member/wal`, by which TiDB Operator's start script recognizes a
  /// restart. Without it the script waits for a running PD to join, also after all have stopped.
  /// Call it once the member's identity is durable, as the script then omits `--join`.
  void markAsMember() throws IOException {
    var member = path.resolve("member");
    disk.createDirectories(member.resolve("wal"));
    disk.syncDirectory(member);
    disk.syncDirectory(path);
  }

  /// Records the cluster id in the marker. Throws if the marker names another cluster than this or
  /// `replacedId`, the provisional id that a recovery has replaced.
  synchronized void bindToCluster(long clusterId, long replacedId) {
    try {
      var cluster = Long.toUnsignedString(clusterId);
      var stored = marker.read().get("cluster");
      var marked = stored == null ? cluster : stored;
      if (!marked.equals(cluster) && !marked.equals(Long.toUnsignedString(replacedId))) {
        throw new CairnException(
            ErrorCode.DATA_DIR_FOREIGN,
            path
                + " is marked cluster="
                + marked
                + ", but its metadata belongs to cluster="
                + cluster);
      }
      if (!cluster.equals(stored)) {
        marker.amend(Map.of("cluster", cluster));
      }
    } catch (IOException e) {
      throw diskFailure(path, e);
    }
  }
}
