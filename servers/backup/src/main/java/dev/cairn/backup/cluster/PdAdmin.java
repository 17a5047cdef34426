package dev.cairn.backup.cluster;

import dev.cairn.backup.format.FullManifest.Keyspace;
import java.util.List;
import java.util.Map;

/// The operations that a restore needs from PD's HTTP API. All methods block.
public interface PdAdmin {
  /// All keyspaces, in id order.
  List<Keyspace> keyspaces();

  /// Creates an enabled keyspace.
  void createKeyspace(int id, String name, Map<String, String> config);

  /// Adds or replaces entries of a keyspace's configuration.
  void updateKeyspaceConfig(String name, Map<String, String> config);

  void setKeyspaceState(String name, String state);

  /// Makes all new timestamps greater than `timestamp`. Without `force`, PD refuses one that has
  /// passed or is more than a day ahead.
  void resetTimestamp(long timestamp, boolean force);
}
