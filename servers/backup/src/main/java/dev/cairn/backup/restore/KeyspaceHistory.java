package dev.cairn.backup.restore;

import com.google.common.primitives.Ints;
import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.rpc.placement.DefinitionsClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Combines what the files of a backup say about keyspaces at different times.
final class KeyspaceHistory {
  private KeyspaceHistory() {}

  /// The keyspaces of all three by id, where an earlier argument takes precedence. A keyspace that
  /// a recovery of PD has lost may have been created again with another id. The one that did not
  /// have the name at the restored time is then named as `pd-recover` would name it.
  static List<Keyspace> merge(
      @Nullable DefinitionsFile before, FullManifest manifest, @Nullable DefinitionsFile after) {
    var all = new ArrayList<Keyspace>(before == null ? List.of() : before.keyspaces());
    all.addAll(manifest.keyspaces());
    all.addAll(after == null ? List.of() : after.keyspaces());
    var byId = new TreeMap<Integer, Keyspace>();
    var names = new HashSet<String>();
    for (var one : all) {
      if (!byId.containsKey(one.id())) {
        var name = names.add(one.name()) ? one.name() : "recovered-" + one.id();
        byId.put(one.id(), new Keyspace(one.id(), name, one.state(), one.config()));
      }
    }
    return List.copyOf(byId.values());
  }

  static boolean isIdFloor(DefinitionsFile.Item item) {
    return item.kind().equals(DefinitionsClient.KEYSPACE_ID_FLOOR);
  }

  /// The id that the source would have given to its next keyspace.
  static int idFloor(DefinitionsFile file) {
    int floor = file.keyspaces().stream().mapToInt(one -> one.id() + 1).max().orElse(0);
    for (var item : file.items()) {
      var recorded = isIdFloor(item) ? Ints.tryParse(item.value()) : null;
      if (recorded != null) {
        floor = Math.max(floor, recorded);
      }
    }
    return floor;
  }

  /// The [#idFloor] of the last readable definitions among those of `times`, or 0.
  static int lastIdFloor(ExternalStorage log, NavigableSet<Long> times) {
    for (long ts : times.descendingSet()) {
      try {
        return idFloor(LogEvents.DEFINITIONS.read(log, ts));
      } catch (StorageException _) {
        // Damage after the restored time must not prevent the restore.
      }
    }
    return 0;
  }
}
