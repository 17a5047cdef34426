package dev.cairn.pd;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.LockedDirectory;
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
final class DataDirectory extends LockedDirectory {
  private static final String KIND = "pd";
  private static final int FIRST_VERSION = 2;

  DataDirectory(Disk disk, Path path) {
    super(disk, path, KIND, FIRST_VERSION);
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
