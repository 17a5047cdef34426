package dev.cairn.tools.replicate;

import dev.cairn.client.error.RejectedException;
import dev.cairn.rpc.placement.DefinitionsClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import kvproto.cairnpb.GetDefinitionsResponse;

/// Compares the keyspace ids of two clusters. Roles name keyspaces by id, so a standby should have
/// the primary's. It has others if its keyspaces were created by hand, or their ids were taken.
final class KeyspaceIds {
  private KeyspaceIds() {}

  /// The id that a cluster would give to its next keyspace.
  static int next(GetDefinitionsResponse cluster) {
    return cluster.getDefinitionsList().stream()
        .filter(one -> one.getKind().equals(DefinitionsClient.KEYSPACE_ID_FLOOR))
        .mapToInt(one -> Integer.parseInt(one.getValue()))
        .findAny()
        .orElse(cluster.getKeyspacesList().getLast().getId() + 1);
  }

  /// Throws [RejectedException] if a new standby has a keyspace that would keep it from getting the
  /// primary's ids.
  static void requireNoOthers(GetDefinitionsResponse primary, GetDefinitionsResponse standby) {
    for (var copy : standby.getKeyspacesList()) {
      if (primary.getKeyspacesList().stream()
          .noneMatch(one -> one.getId() == copy.getId() && one.getName().equals(copy.getName()))) {
        throw new RejectedException(
            "keyspace %s has the id %d on the standby, but not on the primary. Roles name keyspaces by id, so they could grant access to the wrong data; replicate to a new cluster"
                .formatted(copy.getName(), copy.getId()),
            null);
      }
    }
  }

  /// A warning, unless the ids are the same.
  static Optional<String> describeDifferences(Replication replication) {
    var primary = replication.primary();
    var standby = replication.standby();
    var differences =
        standby.hasAllKeyspaces() ? compareAll(primary, standby) : compareOne(primary, standby);
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the standby's keyspaces have other ids than the primary's: %s. Roles name keyspaces by id, so give the standby a roles file with its own ids, or replicate to a new cluster"
                .formatted(String.join(", ", differences)));
  }

  private static List<String> compareAll(Site primary, Site standby) {
    var originals = new HashMap<String, Integer>();
    primary
        .definitions()
        .getKeyspacesList()
        .forEach(meta -> originals.put(meta.getName(), meta.getId()));
    var differences = new ArrayList<String>();
    for (var copy : standby.definitions().getKeyspacesList()) {
      differences.addAll(
          compare(
              copy.getName(), copy.getId(), originals.getOrDefault(copy.getName(), copy.getId())));
    }
    return differences;
  }

  /// A keyspace with another name is not expected to have the same id.
  private static List<String> compareOne(Site primary, Site standby) {
    var name = standby.keyspace();
    return standby.isWholeCluster() || !name.equals(primary.keyspace())
        ? List.of()
        : compare(
            name, Site.keyspaceId(standby.client(name)), Site.keyspaceId(primary.client(name)));
  }

  private static List<String> compare(String name, int id, int originalId) {
    return id == originalId
        ? List.of()
        : List.of("%s has %d instead of %d".formatted(name, id, originalId));
  }
}
