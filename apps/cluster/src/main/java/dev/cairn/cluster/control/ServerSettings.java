package dev.cairn.cluster.control;

import dev.cairn.cluster.plan.Observation;
import dev.cairn.cluster.plan.Server;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.tomlj.Toml;

/// The settings of each server, as they are wanted and as they are installed.
///
/// @param installed of the servers that have data, in the form of [TomlText#flatten]
record ServerSettings(Topology topology, Map<Server, Map<String, String>> installed) {
  static ServerSettings read(Topology topology, Platform platform, Observation seen) {
    var installed = new HashMap<Server, Map<String, String>>();
    for (var instance : seen.instances()) {
      platform
          .installedConfig(instance.server())
          .ifPresent(text -> installed.put(instance.server(), TomlText.flatten(Toml.parse(text))));
    }
    return new ServerSettings(topology, installed);
  }

  boolean hasData(Server server) {
    return installed.containsKey(server);
  }

  /// The installed value without quotes; empty if it is omitted.
  Optional<String> before(Server server, String key) {
    return value(installed, server, key);
  }

  /// The wanted value in the same form.
  Optional<String> after(Server server, String key) {
    return value(topology.settings(), server, key);
  }

  /// Whether a store is to be encrypted, and is not allowed to write plaintext backups.
  boolean willRefusePlaintext(Server store) {
    return topology.encryption().masterKey() != null
        && !after(store, PlaintextBackupCheck.SETTING).orElse("").equals("true");
  }

  /// Whether an installed store's settings let it write plaintext backups.
  boolean allowedPlaintext(Server store) {
    var method = before(store, Encryption.PREFIX + "data-encryption-method");
    return hasData(store)
        && (method.orElse(Encryption.PLAINTEXT).equals(Encryption.PLAINTEXT)
            || before(store, PlaintextBackupCheck.SETTING).orElse("").equals("true"));
  }

  private static Optional<String> value(
      Map<Server, Map<String, String>> all, Server server, String key) {
    return Optional.ofNullable(all.getOrDefault(server, Map.of()).get(key))
        .map(text -> text.replaceAll("^\"|\"$", ""));
  }
}
