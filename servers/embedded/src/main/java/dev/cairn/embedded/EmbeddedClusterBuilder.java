package dev.cairn.embedded;

import static java.util.Objects.requireNonNull;

import dev.cairn.client.ApiVersion;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of an [EmbeddedCluster]. Invalid ones throw [IllegalArgumentException], at the
/// latest from [#start]. Not thread-safe.
public final class EmbeddedClusterBuilder {
  private static final int STORES_MAX = 16;

  private final Map<String, String> storeSettings = new LinkedHashMap<>();
  private final Map<String, String> pdSettings = new LinkedHashMap<>();
  private int stores = 3;
  private ApiVersion apiVersion = ApiVersion.V1;
  private boolean ttl;
  private boolean separateProcess;
  private @Nullable Path directory;

  EmbeddedClusterBuilder() {}

  /// The number of stores, from 1 to 16. Default: 3.
  public EmbeddedClusterBuilder stores(int stores) {
    if (stores < 1 || stores > STORES_MAX) {
      throw new IllegalArgumentException(
          "stores must be from 1 to " + STORES_MAX + ", but is " + stores);
    }
    this.stores = stores;
    return this;
  }

  /// The API version. Default: V1.
  public EmbeddedClusterBuilder apiVersion(ApiVersion apiVersion) {
    this.apiVersion = requireNonNull(apiVersion, "apiVersion is null");
    return this;
  }

  /// Whether raw pairs of API V1 can have a TTL, which disables transactions. API V2 always has
  /// both. Default: false.
  public EmbeddedClusterBuilder ttl(boolean ttl) {
    this.ttl = ttl;
    return this;
  }

  /// Keeps the data in `directory`, where a later cluster with the same number of stores finds it.
  /// Default: a temporary directory that is deleted on close.
  public EmbeddedClusterBuilder directory(Path directory) {
    this.directory = requireNonNull(directory, "directory is null").toAbsolutePath();
    return this;
  }

  /// Sets a configuration key of every store, such as `coprocessor.region-split-size` to `1MiB`.
  /// Addresses, directories and TLS cannot be set.
  public EmbeddedClusterBuilder storeSetting(String key, String value) {
    storeSettings.put(requireNonNull(key, "key is null"), requireNonNull(value, "value is null"));
    return this;
  }

  /// Sets a configuration key of PD, such as `replication.max-replicas` to `5`. Addresses,
  /// directories and TLS cannot be set.
  public EmbeddedClusterBuilder pdSetting(String key, String value) {
    pdSettings.put(requireNonNull(key, "key is null"), requireNonNull(value, "value is null"));
    return this;
  }

  /// Runs the servers in a child process. They always do before Java 25, and beside the shaded
  /// client.
  public EmbeddedClusterBuilder separateProcess() {
    this.separateProcess = true;
    return this;
  }

  /// Starts the cluster and returns when every Region has a leader and all its replicas. If that
  /// fails, nothing is left running.
  public EmbeddedCluster start() {
    var spec =
        new ClusterSpec(
            stores,
            apiVersion,
            ttl,
            Map.copyOf(storeSettings),
            Map.copyOf(pdSettings),
            directory == null ? null : directory.toString());
    if (separateProcess || ChildJvm.isNeeded()) {
      return new EmbeddedCluster(spec, ChildCluster.start(spec));
    }
    return new EmbeddedCluster(spec, spec.startHere());
  }
}
