package dev.cairn.it.life;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// What a cluster holds at one time. API V1 counts as having only the default keyspace.
///
/// @param keyspaces by name
/// @param pairs a cluster shows only those of its enabled keyspaces
record State(Map<String, Keyspace> keyspaces, Map<Key, String> pairs) {
  static final String DEFAULT = "DEFAULT";
  static final State EMPTY = new State(Map.of(DEFAULT, new Keyspace(0, true)), Map.of());

  enum Kind {
    RAW,
    TXN
  }

  record Keyspace(int id, boolean isEnabled) {}

  record Key(String keyspace, Kind kind, String name) {
    @Override
    public String toString() {
      return keyspace + "/" + kind + "/" + name;
    }
  }

  State {
    keyspaces = Map.copyOf(keyspaces);
    pairs = Map.copyOf(pairs);
  }

  /// The names of the enabled keyspaces, sorted.
  List<String> enabled() {
    return keyspaces.keySet().stream()
        .filter(name -> keyspaces.get(name).isEnabled())
        .sorted()
        .toList();
  }

  State with(String name, Keyspace keyspace) {
    var changed = new HashMap<>(keyspaces);
    changed.put(name, keyspace);
    return new State(changed, pairs);
  }

  State with(Key key, String value) {
    var changed = new HashMap<>(pairs);
    changed.put(key, value);
    return new State(keyspaces, changed);
  }

  State without(Predicate<Key> deleted) {
    var changed = new HashMap<>(pairs);
    changed.keySet().removeIf(deleted);
    return new State(keyspaces, changed);
  }

  State withoutArchivedKeyspaces() {
    var kept = new HashMap<>(keyspaces);
    kept.keySet().retainAll(enabled());
    return new State(kept, pairs).without(key -> !kept.containsKey(key.keyspace()));
  }
}
