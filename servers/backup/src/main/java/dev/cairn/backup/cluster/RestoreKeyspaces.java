package dev.cairn.backup.cluster;

import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.rpc.placement.DefinitionsClient;
import dev.cairn.rpc.placement.PdClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/// Recreates the keyspaces of a backup. Their ids are part of the keys, so they must stay the same.
///
/// @param wanted the keyspaces of the backup
record RestoreKeyspaces(PdAdmin pd, List<Keyspace> wanted) {
  /// The states in the order in which a keyspace passes through them.
  private static final List<String> STATES =
      List.of("ENABLED", "DISABLED", "ARCHIVED", "TOMBSTONE");

  RestoreKeyspaces {
    wanted = wanted.stream().sorted(Comparator.comparingInt(Keyspace::id)).toList();
  }

  /// Throws unless every keyspace exists with its name and id, or can be created with them.
  void check() {
    var existing = pd.keyspaces();

    for (var keyspace : wanted) {
      if (rank(keyspace) < 0) {
        throw conflict(keyspace, "its state " + keyspace.state() + " is unknown");
      }
      for (var other : existing) {
        if ((other.id() == keyspace.id()) != other.name().equals(keyspace.name())) {
          throw conflict(
              keyspace,
              "the target has keyspace %s with id %d; restore into a new cluster"
                  .formatted(other.name(), other.id()));
        }
      }
    }
  }

  /// Creates the missing keyspaces. Those that exist take the backup's configuration and state only
  /// if `updatesExisting`. Idempotent.
  void apply(boolean updatesExisting) {
    var existing = new HashMap<Integer, Keyspace>();
    pd.keyspaces().forEach(keyspace -> existing.put(keyspace.id(), keyspace));
    for (var keyspace : wanted) {
      var current = existing.get(keyspace.id());
      if (current == null) {
        pd.createKeyspace(keyspace.id(), keyspace.name(), keyspace.config());
        advanceState(keyspace, 0);
      } else if (updatesExisting && rank(current) < STATES.indexOf("ARCHIVED")) {
        if (!current.config().entrySet().containsAll(keyspace.config().entrySet())) {
          pd.updateKeyspaceConfig(keyspace.name(), keyspace.config());
        }
        advanceState(keyspace, rank(current));
      } else if (updatesExisting) {
        advanceState(keyspace, rank(current));
      }
    }
  }

  /// Keeps the target from giving a new keyspace an id that the source has used, since keys and
  /// roles may still have it. Returns warnings.
  ///
  /// @param sourceFloor the source has used or skipped the ids below it
  /// @param heads those of the restored keys
  List<String> reserveIds(DefinitionsClient definitions, int sourceFloor, List<Key> heads) {
    var warnings = new ArrayList<String>();
    int floor = sourceFloor;
    for (int id : undefined(heads)) {
      floor = Math.max(floor, id + 1);
      warnings.add(
          "keys of keyspace id %1$d were restored, but the backup does not define it; name it with 'cairn ctl keyspace create NAME --id %1$d'"
              .formatted(id));
    }
    if (floor > pd.keyspaces().getLast().id() + 1
        && !PdClient.await(definitions.reserveKeyspaceIds(floor))) {
      warnings.add(
          "the target's PD may give a new keyspace an id below %d, which the source has used; check the roles before you create one"
              .formatted(floor));
    }
    return warnings;
  }

  /// The ids that occur in these heads of keys but that no keyspace has.
  private List<Integer> undefined(List<Key> heads) {
    var ids = new TreeSet<Integer>();
    for (var head : heads) {
      if (head.length() == RestoreKeys.KEYSPACE_HEAD_BYTES) {
        ids.add(ByteBuffer.wrap(head.bytes()).getInt() & 0xff_ffff);
      }
    }
    pd.keyspaces().forEach(keyspace -> ids.remove(keyspace.id()));
    return List.copyOf(ids);
  }

  private void advanceState(Keyspace keyspace, int currentRank) {
    for (int next = currentRank + 1; next <= rank(keyspace); next++) {
      pd.setKeyspaceState(keyspace.name(), STATES.get(next));
    }
  }

  private static int rank(Keyspace keyspace) {
    return STATES.indexOf(keyspace.state().toUpperCase(Locale.ROOT));
  }

  private static CairnException conflict(Keyspace keyspace, String reason) {
    return new CairnException(
        ErrorCode.REQUEST_FAILED,
        "cannot restore keyspace %s with id %d: %s"
            .formatted(keyspace.name(), keyspace.id(), reason));
  }
}
