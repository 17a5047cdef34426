package dev.cairn.pd.metadata.format;

import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.metadata.member.Member;
import java.util.List;
import java.util.stream.Stream;

/// A PD member or store that must support a format level before the cluster uses it.
///
/// @param id the member id or store id
/// @param name a PD member's name or a store's address
public record ClusterNode(Kind kind, long id, String name) {
  /// The kind of process.
  public enum Kind {
    PD,
    STORE
  }

  /// All `members`, and the `stores` that are not tombstones.
  public static List<ClusterNode> of(List<Member> members, List<StoreInfo> stores) {
    return Stream.concat(
            members.stream().map(member -> new ClusterNode(Kind.PD, member.id(), member.name())),
            stores.stream()
                .filter(store -> store.condition() != StoreInfo.Condition.TOMBSTONE)
                .map(store -> new ClusterNode(Kind.STORE, store.id(), store.meta().address())))
        .toList();
  }
}
