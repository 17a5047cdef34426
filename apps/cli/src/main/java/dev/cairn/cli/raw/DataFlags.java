package dev.cairn.cli.raw;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.internal.DefaultKeyspace;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The connection flags of the commands that read or write keys.
public final class DataFlags {
  /// For the help of those commands.
  public static final String SHARED_KEY_SPACE =
      "Raw and transactional keys are separate, even under one prefix. On API V1, TiKV does not separate them: there, raw calls can show and damage transactional data in their range.";

  @Mixin private final ClusterFlags cluster = new ClusterFlags();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Keyspace of API V2. Default: DEFAULT, if PD reports that version.")
  private @Nullable String keyspace;

  @Option(
      names = "--api-v1",
      description = "Use API V1 even on a cluster of API V2, to reach the keys of TiDB.")
  private boolean apiV1;

  /// For picocli.
  public DataFlags() {}

  /// The flags that locate the cluster.
  public ClusterFlags cluster() {
    return cluster;
  }

  /// The name of the keyspace that a client of these flags uses; null for API V1.
  public @Nullable String keyspace(CairnClient client) {
    boolean isApiV2 = !client.txn().context().codec().prefix().isEmpty();
    return keyspace == null && isApiV2 ? DefaultKeyspace.NAME : keyspace;
  }

  /// A builder with the settings of these flags.
  public CairnClientBuilder builder() {
    if (apiV1 && keyspace != null) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "specify either --api-v1 or --keyspace");
    }
    var builder = cluster.clientBuilder();
    if (apiV1) {
      return builder.apiVersion(ApiVersion.V1);
    }
    return keyspace == null ? builder : builder.keyspace(keyspace);
  }

  /// Connects to the cluster.
  public CairnClient connect() {
    return builder().connect();
  }
}
