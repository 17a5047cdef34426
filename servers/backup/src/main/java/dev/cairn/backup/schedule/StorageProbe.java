package dev.cairn.backup.schedule;

import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// One store's steps in the test of a schedule's storage. Each store writes a file into one
/// directory and then reads those of all others, which shows that they share the storage and the
/// key. Calls block and throw `CairnException`.
///
/// @param id distinguishes the files of this test from those of others
public record StorageProbe(ExternalStorage root, long id) {
  /// Writes the file of `store`. It fails if the key cannot read the cluster's earlier backups,
  /// which the schedule could then neither delete nor offer to a restore.
  public void write(long clusterId, long store) {
    var earlier = new ScheduleCatalog(root, clusterId).read();
    if (!earlier.problems().isEmpty() && earlier.backups().isEmpty() && earlier.logs().isEmpty()) {
      throw new StorageException(
          "%s has scheduled backups of this cluster that this key setting cannot read (%s); use their key or another location"
              .formatted(root.location(), earlier.problems().getFirst()));
    }
    root.write(directory() + store, content(store));
  }

  /// Reads the file of `store`.
  public void read(long store) {
    if (!Arrays.equals(root.read(directory() + store), content(store))) {
      throw new StorageException(
          "cannot see the file that store %d wrote to %s; all stores must share the storage, such as an NFS mount or S3"
              .formatted(store, root.location()));
    }
  }

  /// Deletes the file of `store`.
  public void delete(long store) {
    root.delete(directory() + store);
    root.prune(directory());
  }

  private String directory() {
    return ScheduleCatalog.DIRECTORY + "probe-%016x/".formatted(id);
  }

  private static byte[] content(long store) {
    return ("store " + store).getBytes(StandardCharsets.UTF_8);
  }
}
