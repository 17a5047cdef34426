package dev.cairn.server;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.LockedDirectory;
import dev.cairn.engine.replicated.RawFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// A store's data directory, locked for this process. Its marker file `CAIRN` records the owner:
///
/// ```
/// kind=store
/// version=1 | 2           see MarkerFormat and EncryptionState
/// format-level=<decimal>  from level 2 on
/// raw=V1 | V1TTL | V2     raw data format; V1 if missing
/// cluster=<decimal>       once they are known
/// store=<decimal>
/// ```
final class DataDir extends LockedDirectory {
  private static final String KIND = "store";
  private static final int FIRST_VERSION = 1;
  private static final String RAW = "raw";

  DataDir(Disk disk, Path path) {
    super(disk, path, KIND, FIRST_VERSION);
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
}
