package dev.cairn.tools.replicate;

import dev.cairn.client.error.RejectedException;
import dev.cairn.tools.fence.WriteFence;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The checks that keep a command from fencing or overwriting a cluster that is not the primary's
/// standby. Each throws [RejectedException].
final class StandbyChecks {
  /// Begins the caveat by which releases 0.4 and 0.5 named a definition of the standby's own.
  private static final String KEPT_DEFINITION = "the standby keeps ";

  private StandbyChecks() {}

  /// Requires that the standby's fence and every keyspace with progress name this primary.
  static void requireFollower(
      Replication replication, Fence fence, Map<String, ReplicationState> states) {
    var note = fence.note();
    var primary = replication.primary().identity();
    if (note != null && fence.has(WriteFence.Reason.STANDBY) && !note.peer().equals(primary)) {
      throw PrimaryHistory.followsAnother(note.peer(), primary);
    }
    // The fence of a whole cluster also stands for keyspaces that the primary has archived.
    if (note == null || !replication.standby().hasAllKeyspaces()) {
      states.forEach((keyspace, state) -> replication.history(keyspace).requireFollower(state));
    }
  }

  /// Requires that a cut-over of all keyspaces is of a cluster that is a standby as a whole.
  static void requireSameScope(Site standby, Fence fence) {
    if (standby.hasAllKeyspaces() && !fence.isSet()) {
      throw new RejectedException(
          "the cluster of --to is no standby as a whole; name a --keyspace, or first run a replicator without one",
          null);
    }
  }

  /// Requires that a new standby can follow the primary.
  static void requireSuitablePrimary(Replication replication) {
    var primary = replication.primary();
    if (primary.hasAllKeyspaces() != replication.standby().hasAllKeyspaces()) {
      throw new RejectedException(
          primary.hasAllKeyspaces()
              ? "the primary has API V2, so it needs a --keyspace, or a whole standby with API V2"
              : "the standby has API V2 and the primary has API V1, so name a --to-keyspace",
          null);
    }
    if (primary.fence().read().names(replication.standby().identity())) {
      throw new RejectedException(
          "the cluster of --to was cut over from this primary, and a new standby must be empty and unused",
          null);
    }
    var standby = replication.standby();
    // Only a cluster that asks for certificates can have roles.
    if (standby.hasAllKeyspaces() && standby.revocations().list().isPresent()) {
      KeyspaceIds.requireNoOthers(primary.definitions(), standby.definitions());
    }
  }

  /// Requires that a cluster has no functions or quotas of its own when it becomes a standby. From
  /// then on, it loses those that the primary deletes.
  static void requireNoOwnDefinitions(
      Replication replication, Fence fence, Map<String, ReplicationState> states) {
    boolean mayHaveOwn =
        !fence.isSet()
            || states.values().stream()
                .flatMap(state -> state.coverage().caveats().stream())
                .anyMatch(caveat -> caveat.startsWith(KEPT_DEFINITION));
    if (mayHaveOwn && replication.standby().isWholeCluster() && fence.unavailable().isEmpty()) {
      var own = DefinitionCopy.findExtra(replication);
      if (own.isPresent()) {
        throw new RejectedException(
            "the cluster of --to has %s, which the primary lacks. Add it to the primary, or delete it"
                .formatted(own.get()),
            null);
      }
    }
  }

  /// Requires that every keyspace without progress is empty.
  ///
  /// @param withRawKeys whether raw keys count, as they do in a site that is to be fenced
  static void requireEmpty(Site standby, Set<String> withProgress, boolean withRawKeys) {
    for (var keyspace : standby.keyspaces()) {
      if (!withProgress.contains(keyspace)) {
        if (!Standby.isEmpty(standby.client(keyspace).txn().snapshot())) {
          throw Standby.notEmpty("transactional", standby.label(keyspace));
        }
        if (withRawKeys) {
          requireNoRawKeys(standby, keyspace);
        }
      }
    }
  }

  /// For a keyspace whose raw keys no replicator has written: says that it has some, if so.
  static Optional<String> describeOwnRawKeys(Site standby, String keyspace) {
    return new RawKeys(standby, keyspace, 0)
        .firstKey()
        .map(key ->
            "it has raw keys of its own, such as %s. Save them with 'cairn export --raw', and start the replicator again with --replace-raw-keys"
                .formatted(key));
  }

  static void requireNoRawKeys(Site standby, String keyspace) {
    if (new RawKeys(standby, keyspace, 0).firstKey().isPresent()) {
      throw Standby.notEmpty("raw", standby.label(keyspace));
    }
  }
}
