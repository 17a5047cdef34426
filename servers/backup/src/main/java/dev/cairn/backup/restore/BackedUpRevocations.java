package dev.cairn.backup.restore;

import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.net.revocation.RevokedKeys;
import dev.cairn.rpc.placement.DefinitionsClient;
import java.util.HashMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads the revoked keys among the definitions of a backup. A revocation is final, so a restore
/// takes the newest that it can find, whatever time it restores.
public final class BackedUpRevocations {
  private BackedUpRevocations() {}

  /// None if the backup's definitions are missing or damaged.
  public static RevokedKeys ofFull(ExternalStorage full) {
    return of(JsonFile.readIfIntact(full, DefinitionsFile.NAME, DefinitionsFile.class, _ -> {}));
  }

  /// Those of the log's last intact definitions.
  public static RevokedKeys ofLog(ExternalStorage log) {
    return of(
        LogEvents.DEFINITIONS.list(log).descendingSet().stream()
            .map(ts -> LogEvents.DEFINITIONS.readIfIntact(log, ts))
            .filter(Optional::isPresent)
            .map(Optional::get)
            .findFirst()
            .orElse(null));
  }

  static boolean isRevocation(DefinitionsFile.Item item) {
    return item.kind().equals(DefinitionsClient.REVOKED_KEY);
  }

  static RevokedKeys of(@Nullable DefinitionsFile file) {
    if (file == null) {
      return RevokedKeys.NONE;
    }
    var names = new HashMap<String, String>();
    file.items().stream()
        .filter(BackedUpRevocations::isRevocation)
        .forEach(item -> names.put(item.id(), item.value()));
    try {
      return new RevokedKeys(names);
    } catch (IllegalArgumentException e) {
      throw new StorageException("the backup has an invalid revoked key: " + e.getMessage(), e);
    }
  }
}
