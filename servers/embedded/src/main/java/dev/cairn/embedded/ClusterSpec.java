package dev.cairn.embedded;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.ApiVersion;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What an [EmbeddedClusterBuilder] has collected.
///
/// @param directory null for a temporary one
record ClusterSpec(
    int stores,
    ApiVersion apiVersion,
    boolean ttl,
    Map<String, String> storeSettings,
    Map<String, String> pdSettings,
    @Nullable String directory)
    implements Serializable {
  /// API V1 with TTL has only raw keys.
  boolean hasTransactions() {
    return apiVersion == ApiVersion.V2 || !ttl;
  }

  RunningCluster startHere() {
    var settings = ServerSettings.of(stores, apiVersion, ttl, storeSettings, pdSettings);
    try {
      return new RunningCluster(settings, directory == null ? null : Path.of(directory));
    } catch (CairnException e) {
      if (e.code() == ErrorCode.CONFIG_INVALID) {
        throw new IllegalArgumentException(e.getMessage(), e);
      }
      throw e;
    }
  }
}
