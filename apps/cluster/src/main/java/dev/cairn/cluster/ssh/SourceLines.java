package dev.cairn.cluster.ssh;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cluster.control.Encryption;
import dev.cairn.cluster.plan.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.tomlj.Toml;

/// Finds the line of a topology file that has a key. The results have the form `FILE:LINE`.
record SourceLines(ConfigSource.Document document) {
  static String table(Server.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  static String sharedSettings(Server.Kind kind) {
    return table(kind == Server.Kind.EDGE ? Server.Kind.STORE : kind) + "-config";
  }

  /// The line of the key, or else of the nearest table around it, or else only the file.
  String of(List<String> path) {
    for (int length = path.size(); length > 0; length--) {
      var key = path.subList(0, length);
      var position = has(key) ? document.root().inputPositionOf(key) : null;
      if (position != null) {
        return document.name() + ":" + position.line();
      }
    }
    return document.name();
  }

  String ofServer(Server server, String key) {
    return of(List.of(table(server.kind()), server.name(), key));
  }

  /// The line from which the server has the setting with this dotted key.
  String ofSetting(Server server, String key) {
    var own = new ArrayList<>(List.of(table(server.kind()), server.name(), "config"));
    own.addAll(Toml.parseDottedKey(key));
    var shared = new ArrayList<>(List.of(sharedSettings(server.kind())));
    shared.addAll(Toml.parseDottedKey(key));
    if (key.startsWith(Encryption.PREFIX) && !has(own) && !has(shared)) {
      return of(List.of(EncryptionTable.NAME, Toml.parseDottedKey(key).get(2)));
    }
    return of(!has(own) && has(shared) ? shared : own);
  }

  boolean has(List<String> path) {
    return document.root().contains(path);
  }
}
