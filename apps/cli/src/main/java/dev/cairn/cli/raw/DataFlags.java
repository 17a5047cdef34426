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
      "Raw and transactional keys are separate, even under one prefix. On API V1, this needs"
          + " stores newer than Cairn 0.4: with older ones or TiKV, raw calls can show and damage"
          + " transactional data in their range.";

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
