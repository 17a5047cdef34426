package dev.cairn.it.combined;

import java.util.Locale;

/// The keyspaces of the test, in the order of their creation.
enum Keyspace {
  SHARED(1),
  TENANT(2),
  /// See [FollowedWorkloads].
  FOLLOWED(3);

  private final int id;

  Keyspace(int id) {
    this.id = id;
  }

  int id() {
    return id;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
