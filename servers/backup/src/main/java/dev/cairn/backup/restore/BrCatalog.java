package dev.cairn.backup.restore;

import dev.cairn.backup.br.BrCipher;
import dev.cairn.backup.format.BackupTotals;
import dev.cairn.backup.full.BackupCatalog;
import dev.cairn.backup.full.BackupCatalog.Entry;
import dev.cairn.backup.full.BackupCatalog.State;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds BR's backups, other than log backups, in a storage location and up to two directories
/// below it.
public final class BrCatalog {
  /// One backup.
  ///
  /// @param format see [BrCatalog#formatOf]; only `br` if the manifest is missing or unreadable
  public record Found(Entry entry, String format) {}

  private BrCatalog() {}

  /// Returns the backups by path.
  ///
  /// @param opener opens the storage at a relative path
  public static List<Found> list(Function<String, ExternalStorage> opener, BrCipher cipher) {
    return BackupCatalog.pathsWith(opener, Set.of(BrMeta.NAME, BrMeta.LOCK_NAME)).stream()
        .<Found>mapMulti((path, backups) -> {
          var found = describe(path, opener, cipher);
          if (found != null) {
            backups.accept(found);
          }
        })
        .toList();
  }

  /// Such as `br-raw` or `br-sql-incremental`.
  public static String formatOf(BrMeta meta) {
    var kind =
        switch (meta.kind()) {
          case RAW -> "br-raw";
          case TXN -> "br-txn";
          case SQL -> "br-sql";
          case LOG -> "br-log";
        };
    return meta.isIncremental() ? kind + "-incremental" : kind;
  }

  private static @Nullable Found describe(
      String path, Function<String, ExternalStorage> opener, BrCipher cipher) {
    try (var storage = opener.apply(path)) {
      var listed = Set.copyOf(storage.list(""));
      if (!listed.contains(BrMeta.NAME)) {
        return withoutManifest(path, State.UNFINISHED, "");
      }
      var meta = BrMeta.read(storage, cipher);
      if (meta.kind() == BrMeta.Kind.LOG) {
        return null;
      }
      var missing = meta.missingFrom(listed);
      var state = missing.isEmpty() ? State.COMPLETE : State.DAMAGED;
      var error = missing.isEmpty() ? "" : String.valueOf(meta.missing(missing).getMessage());
      return new Found(
          new Entry(path, state, meta.clusterId(), meta.backupTs(), 0, meta.totals(), error),
          formatOf(meta));
    } catch (StorageException e) {
      return withoutManifest(path, State.UNREADABLE, String.valueOf(e.getMessage()));
    }
  }

  private static Found withoutManifest(String path, State state, String error) {
    return new Found(new Entry(path, state, 0, 0, 0, BackupTotals.of(List.of()), error), "br");
  }
}
