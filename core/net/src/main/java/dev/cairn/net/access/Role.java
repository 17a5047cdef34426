package dev.cairn.net.access;

import java.util.EnumSet;

/// What a certificate name may do.
///
/// @param readable includes `writable`
public record Role(Kind kind, KeyspaceSet readable, KeyspaceSet writable) {
  static final Role NONE = new Role(Kind.NONE, KeyspaceSet.NONE, KeyspaceSet.NONE);
  static final Role VIEWER = new Role(Kind.VIEWER, KeyspaceSet.NONE, KeyspaceSet.NONE);
  static final Role PROXY = new Role(Kind.PROXY, KeyspaceSet.NONE, KeyspaceSet.NONE);
  static final Role ADMIN = new Role(Kind.ADMIN, KeyspaceSet.ALL, KeyspaceSet.ALL);
  static final Role MEMBER = new Role(Kind.MEMBER, KeyspaceSet.ALL, KeyspaceSet.ALL);

  /// The kinds of caller.
  public enum Kind {
    /// A caller that the roles file does not name.
    NONE,
    /// An application.
    CLIENT,
    /// An operator who may look at the cluster, but not at its data.
    VIEWER,
    /// A server that uses data only on behalf of other names.
    PROXY,
    /// An operator or a tool.
    ADMIN,
    /// A store or a PD member.
    MEMBER
  }

  static Role client(KeyspaceSet readOnly, KeyspaceSet readWrite) {
    return new Role(Kind.CLIENT, readOnly.union(readWrite), readWrite);
  }

  /// What remains of this role when a proxy acts for it.
  Role dataRights() {
    return kind == Kind.NONE || kind == Kind.CLIENT
        ? this
        : new Role(Kind.CLIENT, readable, writable);
  }

  /// Whether this role permits all that `other` does, apart from the rights to data.
  boolean permitsRoutesOf(Role other) {
    return EnumSet.complementOf(EnumSet.of(Permission.READ, Permission.WRITE)).stream()
        .allMatch(permission -> permits(permission) || !other.permits(permission));
  }

  /// Whether the role may use a route. For READ and WRITE the request's keys remain to be checked.
  public boolean permits(Permission permission) {
    return switch (permission) {
      case PUBLIC -> true;
      case CLIENT -> kind != Kind.NONE;
      case READ -> !readable.isEmpty();
      case WRITE -> !writable.isEmpty();
      case INSPECT -> kind == Kind.VIEWER || permits(Permission.ADMIN);
      case ADMIN -> kind == Kind.ADMIN || kind == Kind.MEMBER;
      case PROXY -> kind == Kind.PROXY;
      case MEMBER -> kind == Kind.MEMBER;
    };
  }
}
