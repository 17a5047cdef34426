package dev.cairn.it.combined;

import java.util.Locale;

/// The certificates of the test and their roles.
enum Role {
  MEMBER("\"member\""),
  ADMIN("\"admin\""),
  PROXY("\"proxy\""),
  WRITER("\"read-write\""),
  READER("\"read-only\""),
  /// May use only [Keyspace#TENANT].
  TENANT("{ read-write = [" + Keyspace.TENANT.id() + "] }"),
  /// May use only [Keyspace#FOLLOWED].
  PRODUCER("{ read-write = [" + Keyspace.FOLLOWED.id() + "] }"),
  /// May only read [Keyspace#FOLLOWED].
  WATCHER("{ read-only = [" + Keyspace.FOLLOWED.id() + "] }"),
  /// Has no access to data.
  MONITOR("{}");

  private final String toml;

  Role(String toml) {
    this.toml = toml;
  }

  /// The content of the roles file.
  static String file() {
    var file = new StringBuilder("[roles]\n");
    for (var role : values()) {
      file.append(role).append(" = ").append(role.toml).append('\n');
    }
    return file.toString();
  }

  /// The certificate's common name.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
