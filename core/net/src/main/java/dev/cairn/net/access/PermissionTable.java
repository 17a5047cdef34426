package dev.cairn.net.access;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The permission that each route of a server requires. A route is a full gRPC method name, such as
/// `pdpb.PD/Tso`, or an HTTP method and path, such as `GET /ready`. An entry that ends in `*`
/// matches by prefix, and the longest match applies. An unlisted route requires ADMIN. Immutable.
public final class PermissionTable {
  /// A table in which every route requires ADMIN.
  public static final PermissionTable EMPTY = new PermissionTable(Map.of());

  private final Map<String, Permission> entries;
  private final List<Prefix> prefixes;

  private record Prefix(String text, Permission permission) {}

  private PermissionTable(Map<String, Permission> entries) {
    this.entries = entries;
    this.prefixes =
        entries.entrySet().stream()
            .filter(entry -> entry.getKey().endsWith("*"))
            .map(entry -> new Prefix(entry.getKey().replace("*", ""), entry.getValue()))
            .sorted(Comparator.comparingInt(prefix -> -prefix.text.length()))
            .toList();
  }

  /// A copy that also lists `prefix` followed by each of `names`.
  public PermissionTable with(Permission permission, String prefix, String... names) {
    var more = new HashMap<>(entries);
    for (var name : names) {
      if (more.put(prefix + name, permission) != null) {
        throw new IllegalArgumentException("two entries for " + prefix + name);
      }
    }
    return new PermissionTable(more);
  }

  /// The permission that `route` requires.
  public Permission required(String route) {
    var listed = entries.get(route);
    if (listed != null) {
      return listed;
    }
    for (var prefix : prefixes) {
      if (route.startsWith(prefix.text)) {
        return prefix.permission;
      }
    }
    return Permission.ADMIN;
  }

  /// Whether some route needs no certificate.
  public boolean hasPublicRoutes() {
    return entries.containsValue(Permission.PUBLIC);
  }

  /// The route of an HTTP request. HEAD counts as GET.
  public static String httpRoute(String method, String path) {
    return (method.equals("HEAD") ? "GET" : method) + " " + path;
  }
}
