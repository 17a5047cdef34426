package dev.cairn.embedded;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The cluster of one annotated class or method. JUnit and a Spring context may both use it, and
/// start and end in either order. It starts at its first use, and ends with its last user.
/// Thread-safe.
final class SharedCluster {
  private static final Map<String, SharedCluster> BY_OWNER = new HashMap<>();

  private final String owner;
  private final CairnCluster annotation;
  private final Set<String> keyspaces = new HashSet<>(Set.of(Keyspaces.DEFAULT));

  /// Guarded by [#BY_OWNER].
  private int users;

  private @Nullable EmbeddedCluster cluster;

  private SharedCluster(String owner, CairnCluster annotation) {
    this.owner = owner;
    this.annotation = annotation;
  }

  /// Each call needs one [#release].
  static SharedCluster acquire(String owner, CairnCluster annotation) {
    synchronized (BY_OWNER) {
      var shared = BY_OWNER.computeIfAbsent(owner, name -> new SharedCluster(name, annotation));
      shared.users++;
      return shared;
    }
  }

  synchronized EmbeddedCluster get() {
    if (cluster == null) {
      cluster = CairnClusterExtension.builder(annotation).start();
    }
    return cluster;
  }

  synchronized Optional<EmbeddedCluster> ifStarted() {
    return Optional.ofNullable(cluster);
  }

  synchronized void ensureKeyspace(String name) {
    if (!keyspaces.contains(name)) {
      get().createKeyspace(name);
      keyspaces.add(name);
    }
  }

  void release() {
    synchronized (BY_OWNER) {
      if (--users > 0) {
        return;
      }
      BY_OWNER.remove(owner);
    }
    ifStarted().ifPresent(EmbeddedCluster::close);
  }
}
