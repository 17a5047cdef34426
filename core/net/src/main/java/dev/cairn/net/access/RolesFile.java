package dev.cairn.net.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/// Reads a roles file, which is TOML of this form:
///
/// ```
/// file      = "[roles]" { name "=" role }
/// role      = "member" | "admin" | "viewer" | "proxy" | "read-write" | "read-only" | grants
/// grants    = table with the optional keys read-write and read-only, each set to keyspaces
/// keyspaces = "all" | array of keyspace ids
/// ```
final class RolesFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final long KEYSPACE_ID_MAX = 0xff_ffff;
  private static final String ROLES = "roles";
  private static final String READ_ONLY = "read-only";
  private static final String READ_WRITE = "read-write";

  private final String path;

  private RolesFile(String path) {
    this.path = path;
  }

  /// The role of each name. Throws [CairnException] (CONFIG_INVALID) with the file and line.
  static Map<String, Role> read(Disk disk, String path) {
    try (var file = disk.openForRead(Path.of(path))) {
      if (file.size() > BYTES_MAX) {
        throw invalid(path + ": a roles file may have at most " + BYTES_MAX + " bytes");
      }
      var bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      return parse(path, UTF_8.decode(bytes.flip()).toString());
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "cannot read " + path + ", set by security.roles-path: " + e,
          e);
    }
  }

  static Map<String, Role> parse(String path, String text) {
    var document = Toml.parse(text.replaceFirst("^\uFEFF", ""));
    if (document.hasErrors()) {
      var error = document.errors().getFirst();
      throw invalid(path + ":" + error.position().line() + ": " + error.getMessage());
    }
    return new RolesFile(path).roles(document);
  }

  private Map<String, Role> roles(TomlTable document) {
    var roles = new HashMap<String, Role>();
    for (var key : document.keySet()) {
      if (!key.equals(ROLES) || !(document.get(List.of(key)) instanceof TomlTable table)) {
        throw invalid(document, key, "unexpected key '" + key + "'; list the names under [roles]");
      }
      for (var name : table.keySet()) {
        roles.put(name, role(table, name));
      }
    }
    if (!roles.containsValue(Role.MEMBER)) {
      throw invalid(path + ": no name has the role \"member\", which stores and PD need");
    }
    return Map.copyOf(roles);
  }

  private Role role(TomlTable table, String name) {
    if (name.isEmpty()) {
      throw invalid(table, name, "a certificate name must not be empty");
    }
    var value = table.get(List.of(name));
    if (value instanceof TomlTable grants) {
      return client(name, grants);
    }
    return switch (value instanceof String word ? word : "") {
      case "member" -> Role.MEMBER;
      case "admin" -> Role.ADMIN;
      case "viewer" -> Role.VIEWER;
      case "proxy" -> Role.PROXY;
      case READ_WRITE -> Role.client(KeyspaceSet.NONE, KeyspaceSet.ALL);
      case READ_ONLY -> Role.client(KeyspaceSet.ALL, KeyspaceSet.NONE);
      default ->
          throw invalid(
              table,
              name,
              "the role of '"
                  + name
                  + "' must be \"member\", \"admin\", \"viewer\", \"proxy\", \"read-write\", \"read-only\" or a table such as { read-write = [1] }");
    };
  }

  private Role client(String name, TomlTable grants) {
    for (var key : grants.keySet()) {
      if (!key.equals(READ_ONLY) && !key.equals(READ_WRITE)) {
        throw invalid(
            grants,
            key,
            "unknown key '%s' for '%s'; use read-write or read-only, and quote a name that contains dots"
                .formatted(key, name));
      }
    }
    return Role.client(keyspaces(grants, READ_ONLY), keyspaces(grants, READ_WRITE));
  }

  private KeyspaceSet keyspaces(TomlTable grants, String key) {
    var value = grants.get(List.of(key));
    if (value == null) {
      return KeyspaceSet.NONE;
    }
    if (value.equals("all")) {
      return KeyspaceSet.ALL;
    }
    var expected =
        "%s must be \"all\" or an array of keyspace ids from 0 to %d; 'cairn ctl keyspace' shows the ids"
            .formatted(key, KEYSPACE_ID_MAX);
    if (!(value instanceof TomlArray array)) {
      throw invalid(grants, key, expected);
    }
    var ids = new HashSet<Integer>();
    for (var element : array.toList()) {
      if (!(element instanceof Long id) || id < 0 || id > KEYSPACE_ID_MAX) {
        throw invalid(grants, key, expected);
      }
      ids.add(id.intValue());
    }
    return new KeyspaceSet(false, ids);
  }

  private CairnException invalid(TomlTable table, String key, String problem) {
    var position = table.inputPositionOf(List.of(key));
    return invalid(path + (position == null ? "" : ":" + position.line()) + ": " + problem);
  }

  private static CairnException invalid(String message) {
    return new CairnException(ErrorCode.CONFIG_INVALID, message);
  }
}
