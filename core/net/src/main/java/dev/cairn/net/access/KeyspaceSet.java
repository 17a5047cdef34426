package dev.cairn.net.access;

import java.util.HashSet;
import java.util.Set;

/// The data that a grant covers.
///
/// @param isAll whether it covers all data, including that outside of keyspaces
/// @param ids the keyspaces that it covers otherwise
public record KeyspaceSet(boolean isAll, Set<Integer> ids) {
  static final KeyspaceSet NONE = new KeyspaceSet(false, Set.of());
  static final KeyspaceSet ALL = new KeyspaceSet(true, Set.of());

  public KeyspaceSet {
    ids = Set.copyOf(ids);
  }

  /// Whether it covers the keyspace.
  public boolean contains(int id) {
    return isAll || ids.contains(id);
  }

  /// Whether it covers nothing.
  public boolean isEmpty() {
    return !isAll && ids.isEmpty();
  }

  KeyspaceSet union(KeyspaceSet other) {
    var both = new HashSet<>(ids);
    both.addAll(other.ids);
    return isAll || other.isAll ? ALL : new KeyspaceSet(false, both);
  }
}
