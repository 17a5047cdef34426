package dev.cairn.backup.format;

import dev.cairn.backup.format.FullManifest.Keyspace;
import java.util.List;
import kvproto.cairnpb.GetDefinitionsResponse;

/// PD's definitions at one time: what a restored cluster needs besides its keys.
///
/// @param sinceTs they became like this after this timestamp, unless an earlier file has the same
/// @param ts they were read just before this timestamp
/// @param items in the order in which to restore them
public record DefinitionsFile(long sinceTs, long ts, List<Keyspace> keyspaces, List<Item> items) {
  /// Its name in a full backup.
  public static final String NAME = "definitions.meta";

  /// A resource group, a quota, or a placement or label rule. Only PD interprets it.
  public record Item(String kind, String id, String value) {
    public String describe() {
      return kind + " " + id;
    }
  }

  public static DefinitionsFile of(long sinceTs, GetDefinitionsResponse read) {
    return new DefinitionsFile(
        sinceTs,
        read.getEndTs(),
        read.getKeyspacesList().stream().map(Keyspace::of).toList(),
        read.getDefinitionsList().stream()
            .map(one -> new Item(one.getKind(), one.getId(), one.getValue()))
            .toList());
  }
}
