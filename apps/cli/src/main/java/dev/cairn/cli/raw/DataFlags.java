package dev.cairn.cli.raw;

import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The connection flags of the commands that read or write keys.
public final class DataFlags {
  /// For the help of those commands.
  public static final String SHARED_KEY_SPACE =
      "On API V1, raw and transactional keys share one key space: a raw scan can return internal"
          + " records of transactions, and a raw write can damage them. Give the two different"
          + " prefixes, or use API V2, which keeps them apart.";

  @Mixin private final ClusterFlags cluster = new ClusterFlags();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Use API V2 and this keyspace, such as DEFAULT. Default: API V1.")
  private @Nullable String keyspace;

  /// For picocli.
  public DataFlags() {}

  /// The flags that locate the cluster.
  public ClusterFlags cluster() {
    return cluster;
  }

  /// The name of the keyspace; null for API V1.
  public @Nullable String keyspace() {
    return keyspace;
  }

  /// A builder with the settings of these flags.
  public CairnClientBuilder builder() {
    var builder = cluster.clientBuilder();
    return keyspace == null ? builder : builder.keyspace(keyspace);
  }

  /// Connects to the cluster.
  public CairnClient connect() {
    return builder().connect();
  }
}
