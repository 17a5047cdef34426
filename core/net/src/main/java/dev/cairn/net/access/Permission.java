package dev.cairn.net.access;

/// What a route requires of its caller.
public enum Permission {
  /// Nothing, not even a certificate. For probes.
  PUBLIC("nothing"),
  /// Any role. For the metadata that every client needs.
  CLIENT("a role"),
  /// Read access to the keys of the request.
  READ("read access to its keys"),
  /// Write access to the keys of the request.
  WRITE("write access to its keys"),
  /// The viewer, admin or member role, for a read that is too frequent to audit.
  INSPECT("the admin role or the viewer role"),
  /// The admin or member role. Every call is audited.
  ADMIN("the admin role"),
  /// The proxy role. For a call on behalf of another name.
  PROXY("the proxy role, to act for another name"),
  /// The member role. For traffic between the servers.
  MEMBER("the member role");

  private final String requirement;

  Permission(String requirement) {
    this.requirement = requirement;
  }

  /// The requirement in words, for error messages.
  String requirement() {
    return requirement;
  }
}
